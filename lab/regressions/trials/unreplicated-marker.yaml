name: unreplicated-marker
description: A restart forgets unreplicated markers.
timeouts: fast
kafka: "4.4"
duration: 4s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 100000
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    replicationFactor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 3, rate: 5, config: { acks: all, max.in.flight.requests.per.connection: 5 } }
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_committed, metadata.max.age.ms: 5000 } }
  - count: 3
    group: billing
    commit: after
    processing: 1ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      group.protocol: consumer
faults:
  - { power-off: b1, at: 215617us, for: 549ms }
transfers:
  count: 3
  topic: payments
  accounts: 100
  rate: 20
  aborts: 10
  config:
    transaction.timeout.ms: 1000
checkRecovery: true
