# Two images, for amd64 and arm64. The default one runs `trial serve` (docs/reference/your-clients.md).
# The target `full` runs every command, and `trial --container` builds it (docs/reference/platforms.md).
FROM docker.io/library/node:24.24.0-bookworm-slim AS build
WORKDIR /build
# The context is either a checkout, or the built package that `trial --container` passes.
COPY . .
RUN if [ -d src ]; then \
      npm ci --ignore-scripts --no-audit --no-fund && npm run build && \
      npm prune --omit=dev --ignore-scripts --no-audit --no-fund; \
    else \
      npm pkg delete devDependencies && npm install --ignore-scripts --no-audit --no-fund; \
    fi

FROM docker.io/library/node:24.24.0-bookworm-slim AS full
# Trials create their own databases, so Postgres needs no default one.
RUN mkdir -p /etc/postgresql-common /usr/share/man/man1 && \
    echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf && \
    apt-get update && \
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
      ca-certificates g++ gcc git libc6-dev make maven openjdk-17-jdk-headless postgresql python3 python3-pip \
      python3-venv python-is-python3 redis-server tini && \
    rm -rf /var/lib/apt/lists/*
# Debian's Go is too old for today's Kafka clients.
COPY --from=docker.io/library/golang:1.26.8-bookworm /usr/local/go /usr/local/go
RUN ln -s /usr/local/go/bin/go /usr/local/bin/go
WORKDIR /opt/kafka-trial
COPY --from=build /build/package.json ./
COPY --from=build /build/node_modules node_modules
COPY --from=build /build/bin bin
COPY --from=build /build/dist dist
COPY --from=build /build/scenarios scenarios
COPY --from=build /build/claims claims
RUN chmod -R a+rX . && chmod a+x bin/trial.js && ln -s /opt/kafka-trial/bin/trial.js /usr/local/bin/trial && \
    trial doctor --prebuild && install -d -m 1777 /cache /cache/home /trials
# The container runs with the ID of the host's user, who has no account here. Java would find no home folder.
ENV HOME=/cache/home XDG_CACHE_HOME=/cache MAVEN_OPTS=-Duser.home=/cache/home GRADLE_USER_HOME=/cache/home/.gradle
# Trials keep pipes and disks there, and /tmp may be mounted from the host.
ENV TMPDIR=/var/tmp LANG=C.UTF-8
USER node
WORKDIR /trials
STOPSIGNAL SIGINT
# The first process of a container has to reap orphans, and would ignore a signal that it does not handle.
ENTRYPOINT ["tini", "--"]
CMD ["trial", "doctor"]

FROM docker.io/library/node:24.24.0-bookworm-slim
WORKDIR /opt/kafka-trial
COPY --from=build /build/package.json ./
COPY --from=build /build/node_modules node_modules
COPY --from=build /build/bin bin
COPY --from=build /build/dist dist
COPY --from=build /build/scenarios scenarios
COPY --from=build /build/claims claims
RUN ln -s /opt/kafka-trial/bin/trial.js /usr/local/bin/trial && install -d -o node /trials
USER node
# What clients sent is stored here when the cluster ends.
WORKDIR /trials
EXPOSE 9092 9093 9094 9190
# Ends and judges, as Ctrl-C does.
STOPSIGNAL SIGINT
ENTRYPOINT ["trial", "serve", "--host", "0.0.0.0"]
