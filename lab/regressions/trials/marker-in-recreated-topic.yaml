name: marker-in-recreated-topic
description: A recreated topic has transaction markers.
timeouts: fast
duration: 12s
converge: 1m
cluster:
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: true
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 3000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
    feature.truncationOnFetch: true
    feature.alterPartition: true
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 3, keys: 0, maxOpen: 100, config: { acks: "1", max.in.flight.requests.per.connection: 1, linger.ms: 0 } }
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_committed, metadata.max.age.ms: 20000 } }
  - count: 3
    group: billing
    static: true
    assignor: cooperative-sticky
    processing: 10ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
faults:
  - { fast-restart: c2, at: 1691ms, for: 387ms }
admin:
  - { at: 4566ms, delete-topic: orders }
  - { at: 11426ms, create-topic: orders, partitions: 2, replicationFactor: 3, config: { min.insync.replicas: 1, unclean.leader.election.enable: false } }
transfers:
  count: 3
  topic: orders
  accounts: 3
  rate: 20
  aborts: 40
  config:
    transaction.timeout.ms: 1000
checkRecovery: true
