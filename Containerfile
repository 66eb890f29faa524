# A Kafka that breaks on purpose, for teams without Node: docs/your-clients.md tells how to build and run it.
FROM docker.io/library/node:20.20.2-bookworm-slim AS build
WORKDIR /build
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY tsconfig*.json ./
COPY scripts scripts
COPY bin bin
COPY src src
COPY scenarios scenarios
COPY claims claims
RUN npm run build && npm prune --omit=dev --ignore-scripts --no-audit --no-fund

FROM docker.io/library/node:20.20.2-bookworm-slim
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
