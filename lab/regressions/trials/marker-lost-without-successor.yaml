name: marker-lost-without-successor
description: The last leader restarts without a committed marker, and the quorum stops before another one takes over.
converge: 30s
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 5
  racks:
    - a
    - b
  config:
    kraft.version: 1
    controller.quorum.retry.backoff.ms: 10
    controller.quorum.append.linger.ms: 0
    metadata.max.idle.interval.ms: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.wait.max.ms: 250
    replica.fetch.max.bytes: 1048576
    replica.fetch.response.max.bytes: 200
    replica.fetch.backoff.ms: 50
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 1073741824
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    offsets.topic.replication.factor: 2
    group.min.session.timeout.ms: 45000
    group.max.session.timeout.ms: 45000
    transaction.state.log.num.partitions: 50
    transaction.state.log.replication.factor: 2
    transaction.state.log.min.isr: 2
    transaction.max.timeout.ms: 60000
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: false
    feature.alterPartition: true
    feature.hwGatedByMinIsr: false
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - count: 2
    rate: 20
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 5
transfers:
  count: 3
  topic: payments
  accounts: 100
  rate: 20
  aborts: 40
  config:
    transaction.timeout.ms: 3000
consumers:
  - count: 2
    reassignEvery: 1h
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      client.rack: a
  - count: 3
    group: billing
    static: true
    assignor: range
    commit: before
    processing: 1ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      client.rack: a
faults:
  - { power-off: b3, at: 206703us, for: 254ms }
  - { pause: b5, at: 920247us, for: 12399ms }
  - { latency: b4, at: 1s, for: 8043120us, peers: "b1, b2, b3, b4, b5", direction: out, by: 2ms }
  - { latency: b1, at: 1s, for: 8043120us, peers: "ctl1, ctl2, ctl3", by: 50ms }
  - { partition: b2, at: 1568408us, for: 3579ms, peers: "ctl1, ctl2, ctl3", direction: in }
  - { delay-messages: "b1, b2, b3, b4, b5", at: 4s, for: 500ms, type: EndTxn.request, by: 2s }
  - { session-expiry: b1, at: 4036246us, for: 8852807us }
  - { kill: p1, at: 4.5s, for: 200ms }
  - { kill: t1, at: 4.5s, for: 200ms }
  - { kill: t3, at: 4.5s, for: 200ms }
  - { kill: c2, at: 4.5s, for: 200ms }
  - { kill: c5, at: 4.5s, for: 200ms }
  - {
      delay-messages: "b1, b2, b3, b4, b5",
      at: 5s,
      for: 1m,
      type: JoinGroup.request,
      rate: 30%,
      by: 5s
    }
  - { power-off: b2, at: 5368115us, for: 158ms }
  - { fast-restart: b4, at: 8738620us, for: 228ms }
  - { latency: ctl1, at: 9043120us, for: 3106426us, peers: "b1, b2, b3, b4, b5", by: 10ms }
  - { latency: ctl3, at: 9043120us, for: 3106426us, by: 2ms }
  - { reset: ctl1, at: 10501456us }
  - { pause: b4, at: 10731014us, for: 3441ms }
  - { clog: b2, at: 10733585us, for: 2763ms, peers: "ctl1, ctl2, ctl3", direction: in }
  - {
      latency: b5,
      at: 12149546us,
      for: 3407984us,
      peers: "ctl1, ctl2, ctl3",
      direction: in,
      by: 10ms
    }
  - { latency: b2, at: 12149546us, for: 3407984us, direction: out, by: 50ms }
  - { session-expiry: ctl1, at: 12890232us }
  - { latency: b5, at: 15557530us, for: 10849578us, by: 200ms }
  - {
      latency: b3,
      at: 15557530us,
      for: 10849578us,
      peers: "b1, b2, b3, b4, b5",
      direction: in,
      by: 10ms
    }
  - { clog: b4, at: 16544ms, for: 2372ms, peers: "b1, b2, b3, b4, b5", direction: in }
  - { stop: b4, at: 26163ms, for: 56ms }
  - { latency: ctl3, at: 26407108us, for: 9283064us, by: 200ms }
  - { latency: ctl1, at: 26407108us, for: 9283064us, by: 200ms }
  - { latency: ctl2, at: 35690172us, for: 680141us, direction: in, by: 10ms }
  - {
      latency: ctl3,
      at: 35690172us,
      for: 680141us,
      peers: "b1, b2, b3, b4, b5",
      direction: out,
      by: 10ms
    }
  - { latency: b3, at: 36370313us, for: 23629687us, peers: "b1, b2, b3, b4, b5", by: 2ms }
  - { latency: b4, at: 36370313us, for: 23629687us, by: 2ms }
  - { power-off: ctl1, at: 39016ms, for: 3069ms }
admin:
  - { at: 15591ms, reassign: __consumer_offsets-0, to: [ 5, 3 ] }
  - { at: 19526ms, reassign: __transaction_state-0, to: [ 4, 2 ] }
  - { at: 15798ms, reassign: __consumer_offsets-0, to: [ 5, 1 ] }
  - { at: 16433ms, reassign: __transaction_state-0, to: [ 3, 2 ] }
  - { at: 2009ms, remove-voter: ctl1 }
  - { at: 4323ms, add-voter: ctl1 }
  - { at: 5249ms, remove-voter: ctl3 }
  - { at: 10959ms, add-voter: ctl3 }
  - { at: 13888ms, remove-voter: ctl3 }
  - { at: 18846ms, add-voter: ctl3 }
