name: lost-after-hole
description: Records committed after a hole are lost later.
timeouts: fast
kafka: "4.4"
duration: 10s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 5
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
topics:
  - name: orders
    partitions: 4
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
  - { keys: 3, config: { acks: all, max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - count: 2
    reassignEvery: 1h
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
faults:
  - { power-off: b2, at: 657168us, for: 652ms }
  - { fast-restart: ctl4, at: 2186ms, for: 292ms }
  - { power-off: b3, at: 5498308us, for: 491ms }
checkRecovery: true
