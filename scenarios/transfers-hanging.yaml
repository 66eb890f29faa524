name: transfers-hanging
description: >-
  Delayed records create hanging transactions, as before Kafka 3.6. Leaders do not verify that a
  record belongs to an open transaction. A record that arrives after its transaction has ended opens
  one that never ends, which blocks read_committed consumers forever (C-58).
timeouts: fast
duration: 30s
cluster: { config: { transaction.state.log.num.partitions: 1, transaction.partition.verification.enable: false } }
topics:
  - { name: accounts, partitions: 24 }
transfers: { count: 3, accounts: 48, rate: 2, config: { request.timeout.ms: 1000, delivery.timeout.ms: 1000, linger.ms: 0 } }
consumers:
  - { config: { isolation.level: read_committed } }
faults:
  - { delay-messages: brokers, type: Produce.request, by: 4s, at: 5s, for: 15s, rate: 20% }
expect:
  outside: [C-58]
