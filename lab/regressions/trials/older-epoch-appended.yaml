name: older-epoch-appended
description: A former leader appends more batches of an older epoch.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 28s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 4000
    log.retention.ms: 604800000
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
    partitions: 2
    replicationFactor: 2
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
  - count: 3
    rate: 5
    keys: 3
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 0
faults:
  - { kill: b4, at: 13933972us, for: 1407ms }
  - { partition: b3, at: 20886387us, for: 1079291us, peers: "ctl1, ctl2, ctl3" }
  - { power-off: b4, at: 21164489us, for: 359ms }
  - { stop: b2, at: 21694090us, for: 1058ms }
checkRecovery: true
