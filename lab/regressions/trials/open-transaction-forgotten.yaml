name: open-transaction-forgotten
description: A replica whose producers have expired truncates a marker, and does not know that its transaction is open.
timeouts: fast
scaleTcp: true
kafka: "3.9"
phase: 0
duration: 14s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    min.insync.replicas: 2
    replica.fetch.min.bytes: 200
    producer.id.expiration.ms: 1000
    transaction.state.log.num.partitions: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ] ]
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 10000
faults:
  - { kill: t1, at: 1510ms, for: 10ms }
  - { kill: b3, at: 3s, for: 3s }
  - { kill: b2, at: 5.5s, for: 1.6s }
