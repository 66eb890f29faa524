name: fetch-outlasts-request
description: A longer fetch timeout must not make the fetches of an idle quorum outlast their requests.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 2s
cluster:
  zookeeper: 0
  controllers: 3
  config:
    controller.quorum.fetch.timeout.ms: 1000
    controller.quorum.request.timeout.ms: 250
    metadata.max.idle.interval.ms: 1000
    log.flush.interval.messages: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [[1, 2, 3]]
faults:
  - { power-off: b1, at: 0ms, for: 1s }
