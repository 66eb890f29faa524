name: controller-gives-up-session
description: A controller gives up its session during an election.
timeouts: fast
duration: 11s
converge: 1m
cluster:
  config:
    kraft.version: 1
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: true
    feature.alterPartition: true
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - { name: orders, config: { min.insync.replicas: 2, unclean.leader.election.enable: false } }
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 3, keys: 3, config: { acks: "1", max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - { reassignEvery: 1h, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 5000 } }
faults:
  - { slow-disk: b1, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b2, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b3, at: 1s, for: 1m, by: 300ms }
  - { latency: zk2, at: 1s, for: 7212687us, by: 2ms }
  - { latency: b2, at: 1s, for: 7212687us, peers: "b1, b2, b3", direction: out, by: 50ms }
  - { partition: b2, at: 2s, for: 3s, peers: "zk1, zk2, zk3, b1, b2, b3" }
  - { partition: b2, at: 3497880us, for: 785ms, peers: "b1, b2, b3", direction: in }
  - { latency: b1, at: 3681349us, for: 2668ms, direction: in, by: 500ms }
  - { delay-messages: b1, at: 3717911us, for: 496ms, type: LeaderAndIsr.request, rate: 5%, times: 12, by: 1854ms }
  - { partition: b1, at: 4s, for: 3s, peers: "zk1, zk2, zk3, b1, b2, b3" }
  - { pause: b2, at: 4640177us, for: 621ms }
  - { pause: zk3, at: 5707565us, for: 1507ms }
  - { kill: b2, at: 6939ms, for: 3733ms }
  - { kill: zk2, at: 7104169us, for: 693ms }
checkRecovery: true
