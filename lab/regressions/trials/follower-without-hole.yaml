name: follower-without-hole
description: A follower keeps the records that are missing in the middle of its new leader's log.
timeouts: fast
kafka: "4.4"
duration: 9s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 1
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
topics:
  - name: orders
    partitions: 4
    replicationFactor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - { count: 2, keys: 0, config: { acks: "1", max.in.flight.requests.per.connection: 5 } }
faults:
  - { slow-disk: b1, at: 1000ms, for: 60000ms, by: 300ms }
  - { power-off: b1, at: 1200ms, for: 600ms }
  - { partition: b2, at: 4000ms, for: 3000ms, peers: "ctl1, b1, b2, b3" }
checkRecovery: true
