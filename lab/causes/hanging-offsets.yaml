name: hanging-offsets
description: With seed 9900276, a delayed TxnOffsetCommit opens a transaction that holds the offsets of a stream application for good.
timeouts: fast
kafka: "3.9"
duration: 16500ms
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 3
  config:
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 1000
    log.cleaner.backoff.ms: 500
    offsets.topic.num.partitions: 1
    group.consumer.session.timeout.ms: 1500
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 300
    transactional.id.expiration.ms: 1000
    transaction.remove.expired.transaction.cleanup.interval.ms: 500
    transaction.partition.verification.enable: false
topics:
  - { name: orders, partitions: 2, replicationFactor: 3, config: { min.insync.replicas: 2 } }
  - { name: payments, partitions: 2, replicationFactor: 3, config: { min.insync.replicas: 2 } }
producers:
  - { count: 1, topics: [ payments ], rate: 4, keys: 10, maxOpen: 100, padding: 0, config: {} }
consumers:
  - { count: 1, topics: [ orders ], static: false, commit: auto, processing: 0ms, pollTimeout: 500ms, config: { isolation.level: read_committed } }
faults:
  - { partition: leader(__transaction_state-0), at: 1500ms, for: 710ms, peers: brokers }
  - { duplicate-messages: brokers, at: 1500ms, for: 2000ms, by: 3ms, type: InitProducerId.request, times: 3 }
  - { delay-messages: brokers, at: 4500ms, for: 600ms, by: 1031ms, type: WriteTxnMarkers.request }
  - { drop-messages: clients, at: 4500ms, for: 600ms, type: EndTxn.response, times: 2 }
  - { kill: s1, at: 5000ms, for: 158ms }
  - { duplicate-messages: brokers, at: 4500ms, for: 2000ms, by: 2950ms, type: InitProducerId.request, times: 3 }
  - { kill: s1, at: 4500ms, for: 2800ms }
  - { duplicate-messages: brokers, at: 4500ms, for: 1000ms, by: 2069ms, peers: s2, type: TxnOffsetCommit.request, times: 2 }
  - { delay-messages: brokers, at: 6200ms, for: 800ms, by: 1000ms, peers: s2, type: EndTxn.request, times: 1 }
  - { drop-messages: brokers, at: 7500ms, for: 800ms, peers: s2, type: EndTxn.request }
  - { kill: s2, at: 8200ms, for: 2500ms }
  - { duplicate-messages: brokers, at: 7500ms, for: 2000ms, by: 330ms, type: EndTxn.request, times: 3 }
  - { stop: leader(__transaction_state-0), at: 10500ms, for: 1575ms }
  - { duplicate-messages: brokers, at: 10500ms, for: 2000ms, by: 3935ms, type: AddPartitionsToTxn.request, times: 3 }
  - { delay-messages: brokers, at: 13500ms, for: 600ms, by: 2385ms, peers: s1, type: Produce.request }
  - { pause: s1, at: 13900ms, for: 2291ms }
  - { duplicate-messages: brokers, at: 13500ms, for: 2000ms, by: 286ms, type: EndTxn.request, times: 3 }
admin:
  - { at: 13.1s, elect: preferred }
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
