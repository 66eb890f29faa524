name: c-55
description: >-
  A read_committed consumer sees one half of a transaction before the other (C-55).
timeouts: fast
duration: 15s
cluster: { config: { transaction.state.log.num.partitions: 1 } }
topics:
  - { name: accounts, partitions: 4, config: { min.insync.replicas: 2 } }
transfers:
  count: 2
  rate: 10
  aborts: 0
consumers:
  - { config: { isolation.level: read_committed } }
