name: probe-ends-hanging-commit
description: A delayed offset commit hangs and keeps a stream from its last record. The recovery probe then ends that transaction.
timeouts: fast
kafka: "2.8"
duration: 4s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config: { offsets.topic.num.partitions: 1 }
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 3, 2 ] ]
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ], [ 2, 3, 1 ] ]
producers:
  - sends:
      - { at: 1s, to: payments-1 }
      - { at: 3500ms, to: payments-1 }
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  protocol: classic
  config:
    session.timeout.ms: 1500
    processing.guarantee: exactly_once_v2
    commit.interval.ms: 200
    producer.batch.size: 500
faults:
  - {
      reorder-messages: "zk1, b1, b2, b3, p1, s1, s2",
      at: 1s,
      for: 1s,
      type: TxnOffsetCommit.request,
      times: 5,
      by: 1596ms
    }
  - { kill: s2, at: 2s, for: 1s }
