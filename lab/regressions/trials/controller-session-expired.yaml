name: controller-session-expired
description: A partition stays offline because the controller's session has expired.
timeouts: fast
duration: 12s
converge: 1m
cluster:
  brokers: 4
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 1073741824
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: true
    feature.alterPartition: true
    feature.hwGatedByMinIsr: false
    feature.isrEligibilityByLiveness: true
topics:
  - { name: orders, config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - count: 2
    rate: 5
    keys: 3
    config:
      acks: "1"
      max.in.flight.requests.per.connection: 1
      linger.ms: 0
consumers:
  - { reassignEvery: 1h, config: { isolation.level: read_committed, metadata.max.age.ms: 20000 } }
  - count: 2
    group: billing
    assignor: range
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
faults:
  - { pause: zk3, at: 47323us, for: 275ms }
  - { session-expiry: b2, at: 392879us, for: 1692295us }
  - { latency: b3, at: 1s, for: 632457us, peers: "b1, b2, b3, b4", by: 50ms }
  - { latency: b1, at: 1632457us, for: 20640974us, direction: out, by: 200ms }
  - { latency: zk2, at: 1632457us, for: 20640974us, direction: out, by: 2ms }
  - { clock-drift: b3, at: 1708ms, for: 211ms, ppm: -200 }
  - { latency: b3, at: 2086890us, for: 1355ms, peers: "zk1, zk2, zk3", direction: in, by: 100ms }
  - { partition: zk3, at: 2150053us, for: 477ms }
  - { session-expiry: b4, at: 2187332us, for: 1138ms }
  - { fast-restart: b1, at: 2933999us, for: 274ms }
  - { session-expiry: b4, at: 3508987us, for: 976105us }
  - { partition: b2, at: 4561091us, for: 628ms }
  - { partition: b3, at: 5389487us, for: 503ms }
  - { clock-offset: zk3, at: 6155ms, for: 728ms, by: -42731ms }
  - { session-expiry: b2, at: 6214155us, for: 1672471us }
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  config:
    processing.guarantee: exactly_once_v2
    producer.batch.size: 500
checkRecovery: true
