name: commit-for-deleted-topic
description: A member that has left commits for a deleted topic.
timeouts: fast
kafka: "4.4"
duration: 10s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 1073741824
    log.retention.ms: 3000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 2, maxOpen: 100, config: { acks: "1", max.in.flight.requests.per.connection: 5 } }
consumers:
  - { reassignEvery: 1h, config: { isolation.level: read_committed, metadata.max.age.ms: 5000 } }
  - count: 3
    group: billing
    static: true
    commit: after
    config:
      max.poll.records: 50
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      group.protocol: consumer
      max.poll.interval.ms: 1500
faults:
  - { latency: ctl1, at: 1378028us, for: 2548260us, direction: in, by: 2ms }
  - { latency: b5, at: 1378028us, for: 2548260us, by: 200ms }
admin:
  - { at: 1782ms, reassign: payments-1, to: [ 2, 5, 3 ] }
  - { at: 2616ms, delete-topic: orders }
  - { at: 8171ms, create-topic: orders, partitions: 2, replicationFactor: 3, config: { min.insync.replicas: 1, unclean.leader.election.enable: false } }
  - { at: 3431ms, reassign: payments-1, to: [ 2 ] }
  - { at: 4083ms, reassign: payments-1, to: [ 2, 1, 3, 4 ] }
checkRecovery: true
