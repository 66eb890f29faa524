name: leader-start-goes-back
description: A leader's log start goes back, and it misses a follower's divergence.
timeouts: fast
duration: 10s
converge: 1m
cluster:
  brokers: 4
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: true
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 3000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
    feature.truncationOnFetch: true
    feature.alterPartition: false
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: false
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 3, keys: 0, config: { acks: "1", max.in.flight.requests.per.connection: 1, linger.ms: 0 } }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
  - count: 0
    group: billing
    assignor: sticky
    processing: 1ms
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
faults:
  - { slow-disk: b1, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b2, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b3, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b4, at: 1s, for: 1m, by: 300ms }
  - { latency: b1, at: 1s, for: 1135895us, peers: "b1, b2, b3, b4", direction: in, by: 10ms }
  - { latency: b2, at: 1s, for: 1135895us, direction: in, by: 50ms }
  - { partition: b4, at: 2s, for: 3s, peers: "zk1, zk2, zk3, b1, b2, b3, b4" }
  - { stop: b3, at: 2047ms, for: 9489ms }
  - { latency: zk1, at: 2135895us, for: 3738788us, peers: "zk1, zk2, zk3", direction: in, by: 200ms }
  - { latency: b2, at: 2135895us, for: 3738788us, direction: in, by: 10ms }
  - { stop: b2, at: 3099ms, for: 4369ms }
  - { stop: b3, at: 3555676us, for: 3330ms }
  - { latency: b2, at: 3662ms, for: 76ms, peers: "b1, b2, b3, b4", by: 20ms }
  - { partition: b2, at: 4s, for: 3s, peers: "zk1, zk2, zk3, b1, b2, b3, b4" }
  - { power-off: b1, at: 5871659us, for: 200ms, torn: always }
  - { power-off: b2, at: 5871659us, for: 200ms, torn: always }
  - { power-off: b3, at: 5871659us, for: 200ms, torn: always }
  - { power-off: b4, at: 5871659us, for: 200ms, torn: always }
  - { latency: zk1, at: 5874683us, for: 3547144us, direction: in, by: 200ms }
  - { latency: b3, at: 5874683us, for: 3547144us, peers: "b1, b2, b3, b4", by: 50ms }
  - { power-off: b1, at: 5875088us, for: 200ms, torn: always }
  - { power-off: b2, at: 5875088us, for: 200ms, torn: always }
  - { power-off: b3, at: 5875088us, for: 200ms, torn: always }
  - { power-off: b4, at: 5875088us, for: 200ms, torn: always }
  - { kill: b3, at: 6983ms, for: 1493ms }
  - { fast-restart: b1, at: 7095ms, for: 326ms }
  - { stop: b1, at: 7518ms, for: 14719ms }
  - { power-off: b2, at: 7634ms, for: 1167ms }
  - { power-off: b3, at: 7634ms, for: 1167ms }
  - { latency: zk2, at: 9421827us, for: 578173us, peers: "b1, b2, b3, b4", by: 2ms }
  - { latency: zk1, at: 9421827us, for: 578173us, peers: "zk1, zk2, zk3", direction: in, by: 2ms }
  - { slow-disk: b3, at: 9594ms, for: 3219ms, by: 10ms }
  - { clog: zk3, at: 9888ms, for: 566ms, peers: "b1, b2, b3, b4", direction: out }
checkRecovery: true
