name: follower-deleted-more
description: A follower has deleted more than its leader.
timeouts: fast
kafka: "3.9"
phase: 0
duration: 7s
converge: 1m
cluster:
  zookeeper: 1
  brokers: 4
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 4000
    log.retention.ms: 3000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - count: 2
    rate: 20
    keys: 0
    config:
      acks: all
      max.in.flight.requests.per.connection: 1
      linger.ms: 0
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 20000 } }
faults:
  - { kill: b4, at: 300ms, for: 700ms }
  - { power-off: zk1, at: 1500ms, for: 600ms }
checkRecovery: true
