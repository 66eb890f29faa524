name: late-records
description: >-
  Transactional records are delayed past the producer's timeout. Half of the transactions are
  aborted.
timeouts: fast
duration: 20s
cluster: { config: { transaction.state.log.num.partitions: 1 } }
topics:
  - { name: accounts, partitions: 12, config: { min.insync.replicas: 2 } }
transfers:
  count: 3
  rate: 5
  aborts: 50
  accounts: 100
  config: { request.timeout.ms: 1000, delivery.timeout.ms: 1000, linger.ms: 0 }
consumers:
  - { config: { isolation.level: read_committed } }
faults:
  - { delay-messages: brokers, peers: clients, type: Produce.request, by: 2500ms, at: 5s, for: 15s, rate: 10% }
