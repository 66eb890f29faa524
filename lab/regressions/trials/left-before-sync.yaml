name: left-before-sync
description: A member leaves before its generation is synced.
timeouts: fast
duration: 12s
converge: 1m
cluster:
  brokers: 4
  config:
    kraft.version: 1
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: true
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 10000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: false
    feature.alterPartition: true
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    partitions: 2
    replicationFactor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 3, keys: 3, config: { acks: "1", max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_committed, metadata.max.age.ms: 5000 } }
  - count: 2
    group: billing
    assignor: sticky
    commit: before
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
faults:
  - { slow-disk: b3, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b4, at: 1s, for: 1m, by: 300ms }
  - { latency: b4, at: 1s, for: 3019842us, by: 50ms }
  - { latency: zk1, at: 1s, for: 3019842us, peers: "b1, b2, b3, b4", by: 50ms }
  - { partition: b3, at: 2s, for: 3s, peers: "zk1, zk2, zk3, b1, b2, b3, b4" }
  - { partition: b2, at: 4s, for: 3s, peers: "zk1, zk2, zk3, b1, b2, b3, b4" }
  - { latency: b1, at: 4019842us, for: 5369360us, direction: out, by: 200ms }
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  config:
    processing.guarantee: exactly_once_v2
    producer.batch.size: 500
checkRecovery: true
