name: c-55-uncommitted
description: >-
  A read_uncommitted consumer sees aborted records (C-55).
timeouts: fast
duration: 15s
cluster: { config: { transaction.state.log.num.partitions: 1 } }
topics:
  - { name: accounts, partitions: 4, config: { min.insync.replicas: 2 } }
transfers:
  count: 2
  rate: 10
  aborts: 50
consumers:
  - { config: { isolation.level: read_uncommitted } }
