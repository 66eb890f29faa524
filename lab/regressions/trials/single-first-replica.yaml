name: single-first-replica
description: A topic's first partition has a single replica.
kafka: "4.4"
converge: 6m
cluster:
  zookeeper: 0
  controllers: 5
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 10000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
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
  - { rate: 20, keys: 0, config: { acks: all, max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 20000 } }
faults:
  - { kill: b1, at: 503457us, for: 1929ms }
  - { fast-restart: ctl3, at: 2687ms, for: 211ms }
  - { kill: b2, at: 9949402us, for: 5335ms }
  - { stop: b2, at: 12061090us, for: 500ms }
  - { stop: b1, at: 14728ms, for: 5672ms }
  - { kill: b2, at: 15295308us, for: 296ms }
  - { partition: b1, at: 52136558us, for: 407ms, peers: "b1, b2, b3", direction: in }
  - { stop: b3, at: 53722511us, for: 500ms }
  - { stop: b2, at: 54879762us, for: 500ms }
  - { kill: b3, at: 58795ms, for: 12302ms }
admin:
  - { at: 13070ms, reassign: orders-0, to: [ 1 ] }
  - { at: 14597ms, reassign: orders-0, to: [ 1, 3, 2 ] }
  - { at: 35957ms, configure: orders, set: { min.insync.replicas: 2 } }
  - { at: 4505ms, reassign: payments-0, to: [ 1, 3, 2 ] }
  - { at: 1590ms, remove-voter: ctl5 }
  - { at: 2578ms, add-voter: ctl5 }
checkRecovery: true
