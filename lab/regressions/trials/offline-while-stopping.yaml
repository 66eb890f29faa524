name: offline-while-stopping
description: A partition counts as offline while its leader shuts down.
timeouts: fast
phase: 0
duration: 16s
converge: 1m
cluster:
  config:
    kraft.version: 1
    metadata.log.max.record.bytes.between.snapshots: 3000
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: true
    feature.alterPartition: false
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    partitions: 3
    replicationFactor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - { rate: 20, keys: 3, maxOpen: 100, config: { acks: all, max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
faults:
  - { latency: zk1, at: 300ms, for: 6767872us, direction: in, by: 50ms }
  - { partition: b1, at: 1076478us, for: 4180ms, peers: "b1, b2, b3" }
  - { latency: zk2, at: 7067872us, for: 11021658us, peers: "b1, b2, b3", by: 2ms }
  - { latency: zk3, at: 7067872us, for: 11021658us, peers: "zk1, zk2, zk3", direction: out, by: 10ms }
  - { stop: b1, at: 7417471us, for: 500ms }
  - { stop: b3, at: 7447848us, for: 500ms }
  - { partition: b3, at: 9143ms, for: 1624ms, peers: b2, direction: in }
  - { kill: b3, at: 9877ms, for: 1858ms }
  - { stop: b3, at: 12010227us, for: 500ms }
  - { stop: b2, at: 12014875us, for: 500ms }
checkRecovery: true
