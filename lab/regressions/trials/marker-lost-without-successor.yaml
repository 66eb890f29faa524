name: marker-lost-without-successor
description: The last leader restarts without a committed marker, and the quorum stops before another one takes over.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 5s
converge: 15s
cluster:
  controllers: 2
  brokers: 4
  config:
    kraft.version: 1
    transaction.state.log.num.partitions: 1
topics:
  - { name: orders, partitions: 4, config: { min.insync.replicas: 1 } }
transfers: { count: 3, topic: orders, accounts: 100, rate: 5, aborts: 40 }
faults:
  - { partition: ctl1, peers: ctl2, at: 1990ms, for: 2s }
  - { kill: ctl2, at: 2300ms, for: 200ms }
  - { power-off: leader(orders-0), at: 3000ms, for: 200ms }
admin:
  - { at: 2s, remove-voter: ctl2 }
