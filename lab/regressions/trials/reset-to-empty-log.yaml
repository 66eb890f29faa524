name: reset-to-empty-log
description: Retention deletes the last records before they are read.
kafka: "4.4"
converge: 6m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 4
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 100000
    log.retention.ms: 3000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.1
producers:
  - { count: 3, keys: 3, config: { acks: all, max.in.flight.requests.per.connection: 1 } }
consumers:
  - count: 2
    reassignEvery: 1h
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
  - count: 2
    group: billing
    assignor: range
    commit: before
    processing: 10ms
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
faults:
  - { partition: "ctl1, b1, b4", at: 2309ms, for: 228ms, peers: "ctl2, ctl3, b2, b3", direction: out }
  - { clock-jump: b3, at: 19244ms, by: +515s }
checkRecovery: true
phase: 0
duration: 24s
