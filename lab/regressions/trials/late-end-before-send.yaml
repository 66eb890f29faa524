name: late-end-before-send
description: A delayed EndTxn request commits the next transaction while one of its records has yet to leave the producer.
timeouts: fast
kafka: "3.9"
duration: 10s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    transaction.state.log.num.partitions: 1
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ], [ 3, 1, 2 ] ]
transfers:
  count: 2
  accounts: 10
  rate: 3
  aborts: 30
  config:
    delivery.timeout.ms: 1200
    request.timeout.ms: 500
    transaction.timeout.ms: 60000
faults:
  - {
      duplicate-messages: "b1, b2, b3",
      at: 6s,
      for: 2s,
      type: EndTxn.request,
      times: 3,
      by: 165ms
    }
  - { kill: b2, at: 6.2s, for: 500ms }
