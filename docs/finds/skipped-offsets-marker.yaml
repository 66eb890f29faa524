# npx --no -- trial run docs/finds/skipped-offsets-marker.yaml --seed 1 --real
name: skipped-offsets-marker
description: >-
  The coordinator skips a commit marker on __consumer_offsets. The next transaction is aborted, which drops the
  offsets of both, so an exactly-once application processes some records twice.
kafka: 4.4
timeouts: fast
duration: 10s
cluster:
  controllers: 1
  config:
    transaction.state.log.num.partitions: 1
    offsets.topic.num.partitions: 1
    offsets.topic.replication.factor: 1
topics:
  - { name: orders, partitions: 1 }
  - { name: invoices, partitions: 1 }
producers: [{ rate: 5 }]
streams: { count: 1, from: orders, to: invoices }
faults:
  - { delay-messages: leader(__consumer_offsets-0), type: WriteTxnMarkers.request, by: 2s, at: 3s, for: 1s }
  - { stop: leader(__consumer_offsets-0), at: 4s, for: 1s }
  # The next transaction sends its offsets, but cannot commit.
  - { drop-messages: brokers, type: EndTxn.request, at: 4s, for: 5s }
  - { kill: s1, at: 8500ms, for: 1s }
