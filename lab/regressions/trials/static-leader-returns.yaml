name: static-leader-returns
description: A static leader returns in the middle of a cooperative rebalance.
timeouts: fast
kafka: "4.4"
duration: 10s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 4000
    log.retention.ms: 10000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 5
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
  - { rate: 2 }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
  - count: 3
    group: billing
    static: true
    assignor: cooperative-sticky
    commit: before
    processing: 10ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
faults:
  - { power-off: ctl2, at: 25422us, for: 404ms }
  - { reset: "b1, b2, b3", at: 437896us, peers: "ctl1, ctl2, ctl3, b1, b2, b3" }
  - { kill: b1, at: 502514us, for: 529ms }
  - { latency: ctl3, at: 1s, for: 1108889us, peers: "b1, b2, b3", direction: in, by: 2ms }
  - { latency: b1, at: 1s, for: 1108889us, peers: "b1, b2, b3", direction: in, by: 10ms }
  - { power-off: ctl1, at: 1967969us, for: 589ms }
  - { kill: b3, at: 1968138us, for: 842ms }
  - { kill: b2, at: 2s, for: 6s }
  - { kill: ctl1, at: 2s, for: 500ms }
  - { latency: b2, at: 2108889us, for: 1871636us, peers: "ctl1, ctl2, ctl3", direction: in, by: 2ms }
  - { latency: ctl1, at: 2108889us, for: 1871636us, peers: "b1, b2, b3", direction: out, by: 50ms }
  - { kill: ctl2, at: 2420ms, for: 4298ms }
  - { reset: b3, at: 2811ms, peers: "ctl1, ctl2, ctl3" }
  - { reset: "b1, b2, b3", at: 3174196us, peers: "ctl1, ctl2, ctl3, b1, b2, b3" }
  - { session-expiry: b2, at: 3330658us, for: 1882ms }
  - { latency: ctl1, at: 3980525us, for: 2582763us, direction: out, by: 10ms }
  - { session-expiry: b1, at: 6214104us, for: 362879us }
  - { latency: b3, at: 6563288us, for: 3436712us, by: 50ms }
  - { latency: b2, at: 6563288us, for: 3436712us, peers: "b1, b2, b3", direction: out, by: 2ms }
  - { power-off: c4, at: 6766ms, for: 1717ms }
transfers:
  count: 3
  topic: payments
  accounts: 100
  rate: 20
  aborts: 10
  config:
    transaction.timeout.ms: 1000
checkRecovery: true
