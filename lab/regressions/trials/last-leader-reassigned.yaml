name: last-leader-reassigned
description: The last leader is reassigned away, and no successor takes over.
timeouts: medium
kafka: "4.4"
phase: 0
duration: 30s
converge: 2m
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 3000
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 10000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { rate: 20, maxOpen: 100, config: { acks: all, max.in.flight.requests.per.connection: 1, linger.ms: 0 } }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
faults:
  - { delay-messages: "b1, b2, b3, b4, b5", at: 1s, for: 1m, type: AlterPartition.response, by: 1s }
  - { kill: ctl1, at: 7552004us, for: 2250ms }
  - { kill: b3, at: 7688539us, for: 795ms }
  - { kill: b4, at: 8410983us, for: 664ms }
  - { fast-restart: b3, at: 8563619us, for: 442ms }
  - { loss: b3, at: 8671ms, for: 45ms, rate: 17.4% }
  - { kill: ctl1, at: 9811917us, for: 6158ms }
  - { fast-restart: b2, at: 10881ms, for: 230ms }
  - { latency: b1, at: 12068555us, for: 1021554us, by: 2ms }
  - { latency: b5, at: 12085555us, for: 1021554us, by: 200ms }
  - { latency: ctl1, at: 13107109us, for: 12748004us, direction: in, by: 2ms }
  - { latency: b1, at: 13107109us, for: 12748004us, by: 50ms }
  - { kill: ctl1, at: 16245291us, for: 184ms }
  - { kill: b4, at: 16427503us, for: 6538ms }
  - { partition: b5, at: 19958ms, for: 3399ms, peers: ctl1 }
  - { kill: b4, at: 27326933us, for: 411ms }
  - { kill: b2, at: 28725375us, for: 5272ms }
  - { stop: b5, at: 29917336us, for: 500ms }
admin:
  - { at: 11234ms, reassign: payments-0, to: [ 2, 3, 4 ] }
  - { at: 13250ms, add-partitions: payments, count: 2 }
  - { at: 17261ms, reassign: payments-0, to: [ 2 ] }
  - { at: 19.8s, reassign: payments-0, to: [ 2, 5, 4 ] }
checkRecovery: true
