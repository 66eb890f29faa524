name: stale-leader-reports-truncation
description: A stale leader reports a truncation to a consumer.
timeouts: fast
kafka: "4.4"
duration: 14s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 100000
    log.retention.ms: 10000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { rate: 5, keys: 3, config: { acks: all, max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
faults:
  - { kill: ctl1, at: 2300ms, for: 1900ms }
  - { partition: b5, at: 6500ms, for: 5500ms, peers: "b1, b2, b3, b4, b5" }
  - { latency: ctl1, at: 8000ms, for: 9500ms, peers: "b1, b2, b3, b4, b5", by: 200ms }
checkRecovery: true
