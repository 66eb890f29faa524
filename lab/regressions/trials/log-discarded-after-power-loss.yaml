name: log-discarded-after-power-loss
description: A broker replays metadata from before its topic's creation, and removes its log.
timeouts: fast
scaleTcp: true
kafka: "4.4"
duration: 5.5s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    log.flush.interval.messages: 1
    feature.fetchesOneMetadataBatch: true
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 3, 1, 2 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
faults:
  - { power-off: b2, at: 1s, for: 1.5s }
  - { power-off: b3, at: 1.6s, for: 100ms }
