name: leader-start-goes-back
description: A leader's log start goes back, and it misses a follower's divergence.
timeouts: fast
duration: 10s
converge: 1m
cluster:
  brokers: 4
  config:
    kraft.version: 0
    auto.create.topics.enable: false
    log.segment.bytes: 600
    log.retention.ms: 3000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 50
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
faults:
  - { latency: b2, at: 1000ms, for: 1100ms, direction: in, by: 50ms }
  - { partition: b4, at: 2000ms, for: 3000ms, peers: "zk1, zk2, zk3, b1, b2, b3, b4" }
  - { stop: b3, at: 2000ms, for: 9500ms }
  - { latency: zk1, at: 2100ms, for: 3700ms, peers: "zk1, zk2, zk3", direction: in, by: 200ms }
  - { latency: b2, at: 2100ms, for: 3700ms, direction: in, by: 10ms }
  - { partition: b2, at: 4000ms, for: 3000ms, peers: "zk1, zk2, zk3, b1, b2, b3, b4" }
  - { power-off: b2, at: 5900ms, for: 200ms, torn: always }
  - { power-off: b4, at: 5900ms, for: 200ms, torn: always }
checkRecovery: true
