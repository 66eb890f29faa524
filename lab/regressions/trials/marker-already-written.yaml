name: marker-already-written
description: A new coordinator skips the markers that its predecessor has already written.
timeouts: fast
scaleTcp: true
kafka: "2.8"
phase: 0
duration: 6s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    min.insync.replicas: 2
    transaction.state.log.num.partitions: 1
topics:
  - { name: orders, partitions: 2 }
transfers: { count: 1, accounts: 10, rate: 3, aborts: 30 }
faults:
  - { delay-messages: brokers, type: WriteTxnMarkers.response, by: 1s, at: 1s, for: 1s }
  - { kill: brokers, at: 1800ms, for: 10ms }
