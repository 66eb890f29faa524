name: transfer-stored-twice
description: A new leader that lacks a transaction's deleted batch accepts its retry.
timeouts: fast
scaleTcp: true
kafka: "4.2"
duration: 5.5s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 4
  config:
    min.insync.replicas: 2
    offsets.topic.replication.factor: 2
    transaction.state.log.replication.factor: 2
    transaction.state.log.min.isr: 2
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ] ]
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 10000
faults:
  - { clog: t1, at: 630ms, for: 3340ms, peers: b1, direction: in }
admin:
  - { at: 3050ms, delete-records: orders-0 }
  - { at: 3260ms, reassign: orders-0, to: [ 4, 2 ], throttle: 2000 }
