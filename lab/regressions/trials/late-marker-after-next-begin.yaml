name: late-marker-after-next-begin
description: A delayed commit marker overtakes an abort marker, after the producer has begun its next transaction.
timeouts: fast
kafka: "2.8"
duration: 7s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    replica.fetch.wait.max.ms: 400
    replica.fetch.min.bytes: 100
    transaction.state.log.num.partitions: 1
    transaction.partition.verification.enable: false
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ], [ 2, 3, 1 ] ]
transfers:
  count: 2
  accounts: 10
  rate: 3
  aborts: 30
  config:
    retries: 1
    delivery.timeout.ms: 1200
    request.timeout.ms: 500
    transaction.timeout.ms: 60000
faults:
  - { delay-messages: "b1, b2, b3", at: 1.5s, for: 600ms, type: WriteTxnMarkers.request, by: 2s }
  - { drop-messages: "t1, t2", at: 1.5s, for: 600ms, type: EndTxn.response, times: 2 }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 1.5s,
      for: 2s,
      type: InitProducerId.request,
      times: 3,
      by: 1ms
    }
  - { kill: t1, at: 2s, for: 101ms }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 4.5s,
      for: 927ms,
      type: WriteTxnMarkers.request,
      times: 1,
      by: 1085ms
    }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 4.5s,
      for: 1061125us,
      type: AddPartitionsToTxn.request,
      times: 3,
      by: 4306ms
    }
  - { pause: b1, at: 4803ms, for: 541ms }
