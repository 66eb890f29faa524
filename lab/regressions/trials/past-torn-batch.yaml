name: past-torn-batch
description: A consumer is past a torn batch, and skips the hole after it.
timeouts: fast
kafka: "4.4"
phase: 0.2
duration: 15s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 3000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - { count: 3, rate: 5, config: { acks: all, max.in.flight.requests.per.connection: 1, linger.ms: 0 } }
consumers:
  - { reassignEvery: 1h, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 20000 } }
faults:
  - { reset: b2, at: 1671ms }
  - { pause: b3, at: 1752ms, for: 578ms }
  - { power-off: b1, at: 1806ms, for: 743ms }
  - { latency: b1, at: 3122385us, for: 404925us, direction: in, by: 200ms }
  - { latency: ctl5, at: 3122385us, for: 404925us, peers: "b1, b2, b3", by: 10ms }
  - { latency: ctl1, at: 4282652us, for: 1097ms, by: 5ms, jitter: 5ms }
  - { session-expiry: b2, at: 4297097us, for: 1395533us }
  - { lying-fsync: b2, at: 4450ms, for: 1950ms }
  - { latency: ctl3, at: 4527310us, for: 11472690us, peers: "b1, b2, b3", direction: out, by: 200ms }
  - { latency: ctl2, at: 4527310us, for: 11472690us, direction: out, by: 200ms }
  - { kill: ctl1, at: 5781086us, for: 755ms }
  - { kill: b3, at: 6703ms, for: 492ms }
  - { kill: ctl4, at: 6703ms, for: 492ms }
  - { clock-drift: ctl3, at: 8660ms, for: 4117ms, ppm: -50000 }
  - { power-off: b2, at: 10221256us, for: 113ms }
checkRecovery: true
