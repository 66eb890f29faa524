name: c-56
description: >-
  Delayed markers make a record visible long after its transaction commits (C-56).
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
faults:
  - { delay-messages: brokers, peers: brokers, type: WriteTxnMarkers.request, by: 3s, at: 4s, for: 8s, times: 1 }
