name: isr-left-offline
description: A canceled reassignment leaves the ISR to an offline broker.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 10s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 4000
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    replicationFactor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.1
producers:
  - { count: 2, rate: 5, keys: 0, config: { acks: all, max.in.flight.requests.per.connection: 1 } }
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 20000 } }
faults:
  - { latency: ctl1, at: 1000ms, for: 6700ms, direction: out, by: 50ms }
  - { kill: b2, at: 2000ms, for: 6000ms }
  - { kill: ctl3, at: 2000ms, for: 500ms }
  - { stop: b3, at: 5000ms, for: 12700ms }
admin:
  - { at: 3806ms, reassign: orders-0, to: [ 3, 2, 1 ] }
  - { at: 6095ms, cancel-reassignment: orders-0 }
  - { at: 2232ms, remove-voter: ctl1 }
checkRecovery: true
