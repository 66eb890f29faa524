name: dropped-after-failed-commit
description: A member drops records after a failed commit.
timeouts: fast
kafka: "4.4"
duration: 4s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 4
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 2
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
  - { count: 3, keys: 0, config: { acks: all, max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
  - count: 2
    group: billing
    commit: before
    processing: 10ms
    config:
      max.poll.records: 50
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
      group.protocol: consumer
      max.poll.interval.ms: 1500
faults:
  - { partition: b4, at: 400ms, for: 1300ms, peers: "b1, b2, b3, b4" }
checkRecovery: true
