name: commit-after-abort-marker
description: A coordinator writes abort markers for an unreplicated decision, and its successor commits.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 20s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 5
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - rate: 5
    keys: 3
    maxOpen: 100
    config:
      linger.ms: 0
      acks: all
      max.in.flight.requests.per.connection: 1
transfers:
  count: 3
  topic: orders
  accounts: 10
  rate: 5
  aborts: 40
  config:
    transaction.timeout.ms: 3000
consumers:
  - reassignEvery: 1h
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
faults:
  - { partition: b1, at: 106117us, for: 517ms, peers: "b1, b2, b3, b4, b5" }
  - { session-expiry: b4, at: 688388us, for: 1669ms }
  - { latency: b1, at: 1s, for: 2022247us, direction: out, by: 50ms }
  - { latency: b4, at: 1s, for: 2022247us, peers: "b1, b2, b3, b4, b5", by: 2ms }
  - { power-off: ctl1, at: 1086059us, for: 546ms }
  - { power-off: ctl2, at: 1086059us, for: 546ms }
  - { power-off: ctl3, at: 1086059us, for: 546ms }
  - { pause: b1, at: 1427053us, for: 479ms }
  - { partition: ctl2, at: 1644554us, for: 613ms, peers: "b1, b2, b3, b4, b5", direction: in }
  - { partition: ctl3, at: 1778461us, for: 627ms, peers: "ctl1, ctl2, ctl3" }
  - { latency: b3, at: 1970ms, for: 866ms, direction: in, by: 5ms, jitter: 5ms }
  - { partition: ctl2, at: 2270337us, for: 728ms, peers: "b1, b2, b3, b4, b5" }
  - { latency: b1, at: 3022247us, for: 6425252us, peers: "ctl1, ctl2, ctl3", by: 10ms }
  - { latency: b2, at: 3022247us, for: 6425252us, peers: "ctl1, ctl2, ctl3", by: 200ms }
  - { pause: b4, at: 3115558us, for: 1150ms }
  - { latency: b5, at: 3804090us, for: 615ms, by: 500ms }
  - { pause: b5, at: 3804096us, for: 1173ms }
  - {
      delay-messages: b5,
      at: 3930ms,
      for: 625ms,
      type: AlterPartition.response,
      times: 6,
      by: 4087ms
    }
  - { fast-restart: b4, at: 4471442us, for: 202ms }
  - { partition: b5, at: 4980765us, for: 790ms, direction: in }
  - { partition: b4, at: 4988385us, for: 1183ms, direction: out }
  - { clog: b1, at: 6395121us, for: 1.1s, peers: "b1, b2, b3, b4, b5" }
  - { power-off: b4, at: 7071395us, for: 664ms }
  - { power-off: ctl1, at: 8303339us, for: 252ms }
  - { power-off: ctl2, at: 8303339us, for: 252ms }
  - { power-off: ctl3, at: 8303339us, for: 252ms }
  - { power-off: b5, at: 8552329us, for: 1401ms }
  - { reset: b3, at: 8555ms, peers: "ctl1, ctl2, ctl3" }
  - { pause: ctl3, at: 8657341us, for: 660ms }
  - { latency: b2, at: 9447499us, for: 117986us, direction: out, by: 200ms }
admin:
  - { at: 2121ms, remove-voter: ctl1 }
  - { at: 6124ms, add-voter: ctl1 }
  - { at: 8221ms, remove-voter: ctl1 }
  - { at: 13949ms, add-voter: ctl1 }
