name: skipped-abort-of-unknown-transfer
description: >-
  A producer crashes in a transfer. The abort marker is skipped on one partition, and a later commit there
  makes the whole transfer look committed.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 8s
cluster:
  controllers: 1
  brokers: 4
  config:
    transaction.state.log.num.partitions: 1
    offsets.topic.num.partitions: 1
topics:
  - { name: accounts, partitions: 2, replicationFactor: 1, replicas: [[1], [2]] }
transfers: { count: 1, rate: 10, aborts: 0 }
faults:
  - { delay-messages: t1, type: Produce.response, by: 2s, at: 1s, for: 1s }
  - { kill: t1, at: 1.8s, for: 1.5s }
  - { stop: b2, at: 1.9s, for: 4s }
