name: deleted-during-flush
description: A replica is deleted while it waits for a flush.
timeouts: fast
kafka: "4.4"
duration: 27s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 1
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
topics:
  - name: orders
    partitions: 2
    replicationFactor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - { count: 3, keys: 0, maxOpen: 100, config: { acks: "1", max.in.flight.requests.per.connection: 5 } }
faults:
  - { slow-disk: b2, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b3, at: 1s, for: 1m, by: 300ms }
  - { partition: b3, at: 2s, for: 3s, peers: "ctl1, b1, b2, b3" }
  - { session-expiry: b3, at: 5019570us }
admin:
  - { at: 23164ms, delete-topic: orders }
checkRecovery: true
