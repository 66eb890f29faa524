name: truncated-for-stale-leader
description: A stale leader has acks=1 records truncated.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 12s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 5
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 1073741824
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 2, maxOpen: 100, config: { acks: "1", max.in.flight.requests.per.connection: 1, linger.ms: 0 } }
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 5000 } }
faults:
  - { latency: ctl1, at: 1s, for: 2605507us, peers: "b1, b2, b3, b4, b5", by: 50ms }
  - { latency: b5, at: 1s, for: 2605507us, peers: "ctl1, ctl2, ctl3", direction: in, by: 200ms }
  - { pause: b2, at: 1496207us, for: 977ms }
  - { partition: b5, at: 2064ms, for: 2314ms, peers: "ctl1, ctl2, ctl3" }
  - { reset: ctl2, at: 3457ms, peers: "ctl1, ctl2, ctl3" }
  - { latency: b5, at: 3605507us, for: 7300089us, direction: in, by: 50ms }
  - { latency: b1, at: 3605507us, for: 7300089us, peers: "ctl1, ctl2, ctl3", direction: out, by: 200ms }
  - { pause: b1, at: 3836685us, for: 3994ms }
  - { latency: b1, at: 3838371us, for: 714ms, peers: "p1, p2, c1", by: 5ms, jitter: 5ms }
  - { power-off: b2, at: 3894ms, for: 536ms }
  - { clog: ctl2, at: 4082ms, for: 2727ms, peers: "p1, p2, c1" }
  - { clock-offset: b2, at: 4135ms, for: 2395ms, by: -6845ms }
  - { power-off: ctl1, at: 4138691us, for: 675ms }
  - { power-off: ctl2, at: 4138691us, for: 675ms }
  - { power-off: ctl3, at: 4138691us, for: 675ms }
  - { latency: b2, at: 4495688us, for: 309ms, peers: "p1, p2, c1", by: 500ms }
  - { partition: ctl1, at: 4935502us, for: 657ms, peers: "p1, p2, c1" }
  - { slow-disk: ctl3, at: 5777ms, for: 1943ms, by: 100ms }
  - { latency: ctl2, at: 6247ms, for: 725ms, peers: "b1, b2, b3, b4, b5", direction: out, by: 500ms, jitter: 500ms }
  - { partition: ctl1, at: 6350356us, for: 1804ms, peers: "b1, b2, b3, b4, b5", direction: out }
  - { fast-restart: b3, at: 6354330us, for: 36ms }
checkRecovery: true
