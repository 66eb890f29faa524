name: epochs-forgotten
description: A broker that has lost metadata leads in an epoch that is older than its records.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 9s
converge: 1m
checkRecovery: true
cluster:
  controllers: 1
  config:
    log.flush.interval.messages: 1
    feature.fetchesOneMetadataBatch: true
topics:
  - { name: orders, replicas: [[1, 2]], config: { min.insync.replicas: 1 } }
producers:
  - { rate: 3, config: { acks: "1" } }
consumers:
  - {}
faults:
  - { power-off: b1, at: 1s, for: 850ms }
  - { power-off: b1, at: 5000ms, for: 100ms }
