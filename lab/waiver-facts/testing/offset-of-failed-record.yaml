name: offset-of-failed-record
description: A record is acknowledged with the offset of a failed one.
timeouts: fast
kafka: "2.8"
duration: 31500ms
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    feature.verifiesTransactions: true
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 1000
    log.cleaner.backoff.ms: 500
    offsets.topic.num.partitions: 1
    group.consumer.session.timeout.ms: 1500
    transaction.state.log.num.partitions: 1
    transaction.state.log.segment.bytes: 2000
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 300
    transactional.id.expiration.ms: 1000
    transaction.remove.expired.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      segment.bytes: 2000
consumers:
  - topics:
      - orders
    config:
      isolation.level: read_committed
faults:
  - { drop-messages: brokers, at: 1.5s, for: 800ms, peers: t2, type: EndTxn.request }
  - { kill: t2, at: 2.2s, for: 2.5s }
  - { duplicate-messages: brokers, at: 1.5s, for: 2s, type: EndTxn.request, times: 3, by: 3824ms }
  - { partition: t2, at: 4.5s, for: 747ms }
  - {
      duplicate-messages: brokers,
      at: 4.5s,
      for: 2s,
      type: AddPartitionsToTxn.request,
      times: 3,
      by: 3ms
    }
  - { duplicate-messages: all, at: 7.5s, for: 1941ms, type: Produce.request, times: 5, by: 666ms }
  - { duplicate-messages: brokers, at: 7.5s, for: 2s, type: EndTxn.request, times: 3, by: 109ms }
  - { delay-messages: brokers, at: 10.5s, for: 600ms, type: WriteTxnMarkers.request, by: 2303ms }
  - { drop-messages: clients, at: 10.5s, for: 600ms, type: EndTxn.response, times: 2 }
  - { kill: t2, at: 11s, for: 118ms }
  - { duplicate-messages: brokers, at: 10.5s, for: 2s, type: EndTxn.request, times: 3, by: 3868ms }
  - { delay-messages: brokers, at: 13.5s, for: 600ms, type: WriteTxnMarkers.request, by: 2378ms }
  - { drop-messages: clients, at: 13.5s, for: 600ms, type: EndTxn.response, times: 2 }
  - { kill: t1, at: 14s, for: 93ms }
  - { pause: leader(__transaction_state-0), at: 14050ms, for: 2366ms }
  - { duplicate-messages: brokers, at: 13.5s, for: 2s, type: EndTxn.request, times: 3, by: 79ms }
  - { delay-messages: brokers, at: 16.5s, for: 600ms, type: WriteTxnMarkers.request, by: 838ms }
  - { drop-messages: clients, at: 16.5s, for: 600ms, type: EndTxn.response, times: 2 }
  - { kill: t2, at: 17s, for: 74ms }
  - { kill: leader(__transaction_state-0), at: 17050ms, for: 1167ms }
  - { duplicate-messages: brokers, at: 16.5s, for: 2s, type: EndTxn.request, times: 3, by: 1ms }
  - { delay-messages: all, at: 19.5s, for: 1816ms, type: EndTxn.response, times: 1, by: 1664ms }
  - { kill: t2, at: 19.8s, for: 374ms }
  - {
      duplicate-messages: brokers,
      at: 19.5s,
      for: 2s,
      type: InitProducerId.request,
      times: 3,
      by: 277ms
    }
  - { kill: t1, at: 22.5s, for: 971ms }
  - { duplicate-messages: brokers, at: 22.5s, for: 2s, type: EndTxn.request, times: 3, by: 87ms }
  - { drop-messages: brokers, at: 25.5s, for: 800ms, peers: t1, type: EndTxn.request }
  - { kill: t1, at: 26.2s, for: 100ms }
  - { duplicate-messages: brokers, at: 25.5s, for: 2s, type: EndTxn.request, times: 3, by: 1078ms }
  - {
      duplicate-messages: all,
      at: 28.5s,
      for: 2246ms,
      type: AddPartitionsToTxn.request,
      times: 1,
      by: 1417ms
    }
  - {
      duplicate-messages: brokers,
      at: 28.5s,
      for: 2s,
      type: AddPartitionsToTxn.request,
      times: 3,
      by: 348ms
    }
admin:
  - { at: 5781ms, describe: transactions }
  - { at: 23330ms, describe: transactions }
transfers:
  count: 2
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 60000
