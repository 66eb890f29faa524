name: topic-recreated
description: An operator recreates a topic under faults.
timeouts: fast
kafka: "3.9"
duration: 6s
converge: 1m
cluster:
  zookeeper: 1
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - count: 2
    rate: 20
    keys: 0
    config:
      acks: all
      max.in.flight.requests.per.connection: 1
      linger.ms: 0
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 20000 } }
faults:
  - { partition: b5, at: 800ms, for: 1100ms, peers: zk1, direction: in }
admin:
  - { at: 1317ms, delete-topic: orders }
  - { at: 2312ms, create-topic: orders, partitions: 3, replicationFactor: 3, config: { min.insync.replicas: 1, unclean.leader.election.enable: false } }
checkRecovery: true
