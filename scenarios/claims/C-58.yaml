name: c-58
description: >-
  A delayed record opens a transaction that never ends. Leaders do not verify transactions with the
  coordinator, as before Kafka 3.6 (C-58).
timeouts: fast
duration: 20s
cluster: { config: { transaction.state.log.num.partitions: 1, transaction.partition.verification.enable: false } }
topics:
  - { name: accounts, partitions: 12, config: { min.insync.replicas: 2 } }
transfers:
  count: 3
  rate: 10
  aborts: 60
  # Short producer timeouts.
  config: { request.timeout.ms: 1000, delivery.timeout.ms: 1000, linger.ms: 0 }
consumers:
  - { config: { isolation.level: read_committed } }
faults:
  - { delay-messages: brokers, peers: clients, type: Produce.request, by: 1500ms, at: 3s, for: 17s, rate: 30% }
expect: { verdict: held, outside: [C-58] }
