name: decision-lost-with-producer-id
description: The transaction log loses an abort that has no marker yet. The partition has none of its records, and the ID goes on with a new producer ID.
mode: kraft
kafka: 3.9
timeouts: fast
duration: 20s
cluster:
  controllers: 1
  brokers: 2
  config:
    offsets.topic.replication.factor: 1
    transaction.state.log.num.partitions: 1
    transaction.state.log.replication.factor: 1
    transaction.state.log.min.isr: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics: [{ name: orders, partitions: 1, replicas: [[1]] }]
transfers: { count: 1, rate: 1, config: { transaction.timeout.ms: 1500 } }
faults:
  - { drop-messages: brokers, type: Produce.request, at: 2500ms, for: 5s }
  - { drop-messages: brokers, type: WriteTxnMarkers.request, at: 2500ms, for: 5s }
  - { wipe-disk: b2, at: 7s, for: 1s }
  - { kill: t1, at: 12s, for: 1s }
