name: stale-leader-marker
description: A stale leader replicates a marker.
timeouts: fast
kafka: "3.9"
duration: 12s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    kraft.version: 1
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 1073741824
    log.retention.ms: 10000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.1
producers:
  - { count: 3, maxOpen: 100, config: { acks: "1", max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - { reassignEvery: 1h, config: { isolation.level: read_committed, metadata.max.age.ms: 5000 } }
  - count: 3
    group: billing
    static: true
    assignor: roundrobin
    commit: before
    processing: 10ms
    config:
      max.poll.records: 50
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      heartbeat.interval.ms: 250
      max.poll.interval.ms: 1500
faults:
  - { fast-restart: t3, at: 2754ms, for: 270ms }
  - { power-off: b3, at: 3053152us, for: 564ms }
  - { latency: ctl2, at: 3328336us, for: 11793438us, by: 200ms }
transfers:
  count: 3
  topic: orders
  accounts: 3
  rate: 5
  aborts: 40
  config:
    transaction.timeout.ms: 1000
checkRecovery: true
