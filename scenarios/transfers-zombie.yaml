name: transfers-zombie
description: >-
  Transactional producers crash and pause in the middle of transfers. The coordinator aborts their
  open transactions and fences them when they return. No transfer is applied partially or twice
  (C-58).
timeouts: fast
duration: 40s
cluster: { config: { transaction.state.log.num.partitions: 1 } }
topics:
  - { name: accounts, partitions: 4 }
transfers: { count: 3, rate: 20, aborts: 5, config: { transaction.timeout.ms: 5000 } }
consumers:
  - { config: { isolation.level: read_committed } }
faults:
  # These delays make the faults below hit clients in the middle of a transfer.
  - { delay-messages: brokers, peers: t1, type: EndTxn.request, by: 400ms, at: 4s, for: 16s }
  - { delay-messages: brokers, peers: t2, type: Produce.request, by: 400ms, at: 4s, for: 16s }
  - { kill: t1, at: 8.1s, for: 2s }
  - { pause: t2, at: 12s, for: 18s }
  - { power-off: t3, at: 16.1s, for: 2s }
