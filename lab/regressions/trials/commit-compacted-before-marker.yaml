name: commit-compacted-before-marker
description: The cleaner removes a transaction's offset commit in favor of a tombstone that precedes its marker.
timeouts: fast
duration: 30s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 5
  brokers: 5
  racks:
    - a
    - b
  config:
    kraft.version: 1
    controller.quorum.retry.backoff.ms: 60
    controller.quorum.append.linger.ms: 5
    metadata.log.max.record.bytes.between.snapshots: 20971520
    metadata.log.max.snapshot.interval.ms: 3750
    eligible.leader.replicas.enable: true
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 3000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    offsets.topic.segment.bytes: 4000
    transaction.state.log.num.partitions: 1
    transaction.state.log.segment.bytes: 2000
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
    transaction.remove.expired.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: false
    feature.alterPartition: true
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
    feature.fetchesOneMetadataBatch: false
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - rate: 5
    keys: 0
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 0
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  config:
    processing.guarantee: exactly_once_v2
    producer.batch.size: 500
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      client.rack: b
  - count: 2
    group: billing
    assignor: cooperative-sticky
    commit: after
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      client.rack: a
faults:
  - { latency: b4, at: 1s, for: 12898537us, by: 2ms }
  - { latency: b1, at: 1s, for: 12898537us, by: 50ms }
  - {
      latency: ctl4,
      at: 1s,
      for: 12898537us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5",
      direction: out,
      by: 10ms
    }
  - { reset: ctl2, at: 3432ms, peers: "b1, b2, b3, b4, b5" }
  - { session-expiry: ctl4, at: 3960ms }
  - { fast-restart: s1, at: 4189187us, for: 222ms }
  - { stop: b5, at: 4230ms, for: 13544ms }
  - { latency: b1, at: 4353ms, for: 32ms, by: 5ms, jitter: 5ms }
  - { stop: c3, at: 5315ms, for: 2s }
  - { stop: c4, at: 5315ms, for: 2s }
  - { session-expiry: b4, at: 7929783us, for: 1631ms }
  - { kill: c1, at: 8440ms, for: 2817ms }
  - { slow-disk: ctl3, at: 9408ms, for: 1718ms, by: 100ms }
  - { reset: b4, at: 10144837us, peers: "b1, b2, b3, b4, b5" }
  - { kill: b5, at: 12050683us, for: 3184ms }
  - { latency: b5, at: 13898537us, for: 2517187us, direction: out, by: 50ms }
  - {
      latency: ctl3,
      at: 13898537us,
      for: 2517187us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5",
      direction: out,
      by: 2ms
    }
  - { latency: b3, at: 13898537us, for: 2517187us, direction: in, by: 10ms }
  - { fast-restart: c2, at: 14169ms, for: 258ms }
  - {
      latency: ctl2,
      at: 16415724us,
      for: 13584276us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5",
      by: 200ms
    }
  - { latency: ctl3, at: 16415724us, for: 13584276us, direction: in, by: 50ms }
  - {
      latency: ctl4,
      at: 16415724us,
      for: 13584276us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5",
      by: 10ms
    }
  - { kill: b5, at: 17799645us, for: 545ms }
  - {
      delay-messages: b4,
      at: 18405ms,
      for: 19ms,
      type: BrokerHeartbeat.response,
      rate: 20%,
      times: 19,
      by: 3924ms
    }
  - { kill: ctl1, at: 18801240us, for: 435ms }
  - { kill: ctl2, at: 18801240us, for: 435ms }
  - { kill: ctl3, at: 18801240us, for: 435ms }
  - { kill: ctl4, at: 18801240us, for: 435ms }
  - { kill: ctl5, at: 18801240us, for: 435ms }
  - { pause: b5, at: 21055636us, for: 1841ms }
  - { fast-restart: c2, at: 25320ms, for: 498ms }
  - { slow-disk: ctl1, at: 25417ms, for: 927ms, by: 1s }
  - { stop: c4, at: 26557ms, for: 1783ms }
admin:
  - { at: 6028ms, of: [ orders-0 ], delete-offsets: billing }
  - { at: 4371ms, delete-topic: payments }
  - {
      at: 11834ms,
      create-topic: payments,
      partitions: 2,
      replicationFactor: 3,
      config: { min.insync.replicas: 2, cleanup.policy: delete, min.cleanable.dirty.ratio: 0.5 }
    }
  - { at: 4726ms, delete-topic: orders }
  - {
      at: 7791ms,
      create-topic: orders,
      partitions: 3,
      replicationFactor: 3,
      config: { min.insync.replicas: 1, unclean.leader.election.enable: true }
    }
  - { at: 2578ms, remove-voter: ctl5 }
  - { at: 3415ms, add-voter: ctl5 }
  - { at: 5037ms, remove-voter: ctl5 }
  - { at: 7929ms, add-voter: ctl5 }
  - { at: 10171ms, remove-voter: ctl2 }
  - { at: 15502ms, add-voter: ctl2 }
