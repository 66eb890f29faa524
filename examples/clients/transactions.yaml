name: client-transactions
description: >-
  A client moves money between accounts in transactions, and a read_committed consumer reads them,
  while random faults strike both and the brokers.
kafka: 4.4
timeouts: fast
duration: 15s
topics:
  - { name: accounts, partitions: 2, config: { min.insync.replicas: 2 } }
transfers: { count: 1, rate: 5, aborts: 20 }
consumers:
  - { config: { isolation.level: read_committed } }
nemesis: { kinds: [kill, pause, partition, latency], dataLoss: false, clients: true }
