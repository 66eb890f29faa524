name: late-marker-after-next-begin
description: A delayed commit marker overtakes an abort marker, after the producer has begun its next transaction.
timeouts: fast
kafka: "2.8"
phase: 0
duration: 4s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    transaction.state.log.num.partitions: 1
topics:
  - { name: orders, partitions: 2, config: { min.insync.replicas: 2 } }
transfers: { count: 1, accounts: 10, rate: 3, aborts: 50 }
faults:
  - { duplicate-messages: brokers, type: WriteTxnMarkers.request, times: 1, by: 1120ms, at: 1s, for: 400ms }
  - { delay-messages: brokers, type: WriteTxnMarkers.request, by: 1s, at: 1400ms, for: 400ms }
