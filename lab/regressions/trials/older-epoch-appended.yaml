name: older-epoch-appended
description: A former leader appends more batches of an older epoch.
timeouts: fast
kafka: "4.4"
duration: 30s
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
consumers:
  - { reassignEvery: 1h, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 5000 } }
  - count: 0
    group: billing
    static: true
    assignor: cooperative-sticky
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
faults:
  - { latency: ctl3, at: 1s, for: 1950632us, peers: "ctl1, ctl2, ctl3", direction: out, by: 50ms }
  - { latency: b1, at: 1s, for: 1950632us, direction: out, by: 2ms }
  - { kill: b2, at: 2s, for: 6s }
  - { kill: ctl1, at: 2s, for: 500ms }
  - { reset: "b1, b2, b3, b4, b5", at: 2655476us, peers: "ctl1, ctl2, ctl3, b1, b2, b3, b4, b5" }
  - { latency: ctl1, at: 2950632us, for: 10869997us, peers: "ctl1, ctl2, ctl3", direction: out, by: 200ms }
  - { latency: b3, at: 2950632us, for: 10869997us, peers: "ctl1, ctl2, ctl3", by: 200ms }
  - { partition: ctl1, at: 3570ms, for: 691ms, peers: ctl3, direction: in }
  - { partition: ctl3, at: 3570ms, for: 691ms, peers: ctl2, direction: in }
  - { partition: ctl2, at: 3570ms, for: 691ms, peers: ctl1, direction: in }
  - { reset: "b1, b2, b3, b4, b5", at: 4653783us, peers: "ctl1, ctl2, ctl3, b1, b2, b3, b4, b5" }
  - { kill: b1, at: 5543ms, for: 2271ms }
  - { stop: ctl1, at: 5641ms, for: 1761ms }
  - { reset: ctl2, at: 6184674us, peers: "p1, p2, p3, c1" }
  - { clog: b3, at: 6186067us, for: 4316ms, peers: "b1, b2, b3, b4, b5", direction: in }
  - { kill: ctl2, at: 8079451us, for: 738ms }
  - { reset: "b1, b2, b3, b4, b5", at: 9139765us, peers: "ctl1, ctl2, ctl3, b1, b2, b3, b4, b5" }
  - { clog: b4, at: 10399ms, for: 921ms, peers: "b1, b2, b3, b4, b5" }
  - { fast-restart: b3, at: 11321857us, for: 109ms }
  - { latency: b5, at: 13820629us, for: 3460815us, by: 50ms }
  - { latency: b3, at: 13820629us, for: 3460815us, peers: "ctl1, ctl2, ctl3", by: 10ms }
  - { kill: b4, at: 13933972us, for: 1407ms }
  - { loss: b3, at: 14188ms, for: 4457ms, peers: "b1, b2, b3, b4, b5", rate: 9.9% }
  - { power-off: ctl3, at: 15359062us, for: 639ms }
  - { reset: ctl3, at: 15373758us, peers: "b1, b2, b3, b4, b5" }
  - { reset: "b1, b2, b3, b4, b5", at: 15861387us, peers: "ctl1, ctl2, ctl3, b1, b2, b3, b4, b5" }
  - { session-expiry: b5, at: 16863497us, for: 1689ms }
  - { latency: ctl3, at: 17281444us, for: 3400621us, direction: out, by: 200ms }
  - { latency: b1, at: 17281444us, for: 3400621us, by: 2ms }
  - { clog: ctl1, at: 18758617us, for: 408ms, peers: "p1, p2, p3, c1" }
  - { latency: b2, at: 20682065us, for: 5007868us, direction: out, by: 200ms }
  - { latency: ctl1, at: 20682065us, for: 5007868us, peers: "ctl1, ctl2, ctl3", direction: out, by: 200ms }
  - { partition: b3, at: 20886387us, for: 1079291us, peers: "ctl1, ctl2, ctl3" }
  - { power-off: b4, at: 21164489us, for: 359ms }
  - { stop: b2, at: 21694090us, for: 1058ms }
  - { reset: b3, at: 21964678us, peers: "ctl1, ctl2, ctl3" }
  - { partition: b3, at: 22717463us, for: 2935ms }
  - { power-off: ctl1, at: 23687208us, for: 54ms }
  - { kill: b4, at: 25681034us, for: 503ms }
  - { power-off: ctl2, at: 25681822us, for: 610ms }
  - { latency: ctl3, at: 25689933us, for: 3151556us, peers: "ctl1, ctl2, ctl3", direction: in, by: 50ms }
  - { latency: b1, at: 25689933us, for: 3151556us, direction: out, by: 50ms }
  - { session-expiry: b3, at: 27456495us, for: 854ms }
  - { clog: b5, at: 27966562us, for: 1236ms, direction: out }
  - { power-off: ctl1, at: 28471158us, for: 411ms }
  - { power-off: ctl2, at: 28471158us, for: 411ms }
  - { power-off: ctl3, at: 28471158us, for: 411ms }
  - { latency: ctl1, at: 28841489us, for: 1158511us, peers: "b1, b2, b3, b4, b5", direction: out, by: 10ms }
  - { latency: ctl3, at: 28841489us, for: 1158511us, direction: out, by: 2ms }
checkRecovery: true
