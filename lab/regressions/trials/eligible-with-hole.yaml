name: eligible-with-hole
description: An eligible replica has a hole in its log.
timeouts: fast
kafka: "4.4"
duration: 18s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 4
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 10000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 5000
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
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - { count: 3, keys: 0, maxOpen: 100, config: { acks: "1", max.in.flight.requests.per.connection: 5 } }
faults:
  - { slow-disk: b4, at: 1000ms, for: 60000ms, by: 300ms }
  - { power-off: b4, at: 8600ms, for: 400ms }
  - { stop: b4, at: 14100ms, for: 1200ms }
checkRecovery: true
