name: transfers-calm
description: >-
  Transactional money transfers run without faults. Each updates two accounts, and some are aborted
  on purpose. A read_committed consumer finds the total unchanged (C-55).
timeouts: fast
duration: 20s
cluster: { config: { transaction.state.log.num.partitions: 3 } }
topics:
  - { name: accounts, partitions: 4 }
transfers: { count: 2, rate: 20 }
consumers:
  - { config: { isolation.level: read_committed } }
