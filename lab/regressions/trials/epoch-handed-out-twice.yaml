name: epoch-handed-out-twice
description: The transaction log loses an epoch, so the producer gets it again, and its records are taken for duplicates. Real Kafka 3.9 does the same.
kafka: "3.9"
timeouts: fast
phase: 0
duration: 14s
cluster:
  zookeeper: 1
  config:
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.state.log.replication.factor: 1
    transaction.state.log.min.isr: 1
topics:
  - { name: orders, replicas: [[2, 3]] }
  - { name: __transaction_state, replicas: [[1]], config: { cleanup.policy: compact } }
transfers: { count: 1, rate: 1, aborts: 0 }
consumers: [{ config: { isolation.level: read_committed } }]
faults:
  - { stop: b1, at: 2s, for: 1s }
  - { kill: t1, at: 5s, for: 200ms }
  - { power-off: b1, at: 7s, for: 500ms, unsynced: lost }
  - { kill: t1, at: 7s, for: 3s }
