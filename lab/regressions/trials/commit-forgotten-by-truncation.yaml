name: commit-forgotten-by-truncation
description: A replica whose producers have expired truncates its log, and later takes a committed record for aborted.
timeouts: medium
duration: 30s
converge: 2m
cluster:
  zookeeper: 0
  controllers: 3
  racks:
    - a
    - b
  config:
    kraft.version: 1
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 4000
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    producer.id.expiration.ms: 4000
    producer.id.expiration.check.interval.ms: 500
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: false
    feature.alterPartition: true
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      message.timestamp.before.max.ms: 2000
      message.timestamp.after.max.ms: 2000
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - count: 3
    rate: 20
    keys: 0
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 5
      reconnect.backoff.ms: 20
transfers:
  count: 3
  topic: orders
  accounts: 10
  rate: 20
  aborts: 10
  config:
    retry.backoff.ms: 30
    reconnect.backoff.max.ms: 200
    metadata.recovery.strategy: rebootstrap
    transaction.timeout.ms: 60000
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_committed
      reconnect.backoff.ms: 20
      metadata.max.age.ms: 20000
      metadata.recovery.strategy: rebootstrap
      client.rack: a
  - count: 3
    group: billing
    static: true
    assignor: sticky
    processing: 1ms
    config:
      isolation.level: read_committed
      retry.backoff.ms: 30
      reconnect.backoff.max.ms: 200
      metadata.max.age.ms: 5000
      metadata.recovery.strategy: rebootstrap
      metadata.recovery.rebootstrap.trigger.ms: 1000
      client.rack: b
faults:
  - { pause: b1, at: 85724us, for: 2807ms }
  - { latency: b1, at: 1s, for: 3956574us, peers: "b1, b2, b3", direction: out, by: 200ms }
  - { latency: ctl3, at: 1s, for: 3956574us, direction: in, by: 2ms }
  - {
      latency: b2,
      at: 2.8s,
      for: 1358ms,
      peers: "p1, p2, p3, t1, t2, t3, c1, c2, c3, c4, c5",
      by: 500ms
    }
  - { slow-disk: b3, at: 2884ms, for: 2033ms, by: 10ms }
  - { power-off: b3, at: 2941089us, for: 317ms }
  - { pause: ctl3, at: 3249079us, for: 182ms }
  - { latency: b1, at: 4956574us, for: 5856532us, by: 2ms }
  - { partition: b2, at: 6756091us, for: 2924ms, peers: "b1, b2, b3" }
  - { stop: p1, at: 8094ms, for: 7084ms }
  - { pause: b1, at: 8244427us, for: 2244ms }
  - { latency: b2, at: 10369ms, for: 2245ms, direction: out, by: 100ms, jitter: 100ms }
  - { partition: b3, at: 12177517us, for: 85ms, peers: "b1, b2, b3", direction: in }
  - { latency: ctl3, at: 12578343us, for: 12327003us, direction: in, by: 200ms }
  - { latency: b2, at: 12578343us, for: 12327003us, direction: out, by: 200ms }
  - { kill: b2, at: 13087ms, for: 1546ms }
  - { power-off: ctl1, at: 13252755us, for: 600ms }
  - { partition: ctl3, at: 13916984us, for: 844ms, peers: "b1, b2, b3", direction: out }
  - { partition: ctl2, at: 14218ms, for: 5663ms }
  - { kill: ctl2, at: 22363412us, for: 469ms }
  - { power-off: b3, at: 22815776us, for: 5273ms }
  - { power-off: b1, at: 27690131us, for: 5073ms }
admin:
  - { at: 4206ms, reassign: orders-0, to: [ 1, 3, 2 ] }
  - { at: 4760ms, cancel-reassignment: orders-0 }
  - { at: 1149ms, remove-voter: ctl2 }
  - { at: 5080ms, add-voter: ctl2 }
  - { at: 5854ms, remove-voter: ctl2 }
  - { at: 9953ms, add-voter: ctl2 }
  - { at: 12070ms, remove-voter: ctl3 }
  - { at: 15717ms, add-voter: ctl3 }
