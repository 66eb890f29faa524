name: follower-without-hole
description: A follower keeps the records that are missing in the middle of its new leader's log.
timeouts: fast
kafka: "4.4"
duration: 10s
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
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - { count: 2, keys: 0, config: { acks: "1", max.in.flight.requests.per.connection: 5 } }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
  - count: 0
    group: billing
    static: true
    commit: before
    config:
      max.poll.records: 50
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
      group.protocol: consumer
      max.poll.interval.ms: 1500
faults:
  - { partition: b2, at: 275341us, for: 1983ms, peers: ctl1 }
  - { slow-disk: b1, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b2, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b3, at: 1s, for: 1m, by: 300ms }
  - { latency: b2, at: 1s, for: 6798217us, peers: ctl1, direction: out, by: 2ms }
  - { power-off: b1, at: 1215804us, for: 551ms }
  - { loss: ctl1, at: 1461ms, for: 2181ms, peers: "p1, p2, c1, c2", rate: 6.4% }
  - { fast-restart: b3, at: 1541342us, for: 71ms }
  - { pause: b1, at: 1843731us, for: 577ms }
  - { partition: b3, at: 2s, for: 3s, peers: "ctl1, b1, b2, b3" }
  - { partition: b2, at: 2671042us, for: 521ms }
  - { partition: b2, at: 4s, for: 3s, peers: "ctl1, b1, b2, b3" }
  - { pause: b1, at: 5051441us, for: 552ms }
  - { stop: b3, at: 5783ms, for: 457ms }
  - { partition: b3, at: 6248660us, for: 2049ms, peers: "p1, p2, c1, c2", direction: in }
  - { clog: b2, at: 6783731us, for: 470ms, peers: ctl1, direction: in }
  - { kill: b2, at: 7613060us, for: 365ms }
  - { latency: b2, at: 7798217us, for: 263127us, direction: out, by: 50ms }
  - { partition: ctl1, at: 8055150us, for: 1362ms, direction: out }
  - { latency: ctl1, at: 8061344us, for: 992973us, direction: out, by: 50ms }
  - { kill: b3, at: 8610ms, for: 687ms }
  - { fast-restart: b2, at: 8796ms, for: 314ms }
  - { latency: b1, at: 9054317us, for: 945683us, peers: ctl1, direction: in, by: 10ms }
  - { pause: b3, at: 9302063us, for: 594ms }
  - { partition: b2, at: 9681323us, for: 592ms, peers: ctl1, direction: out }
  - { power-off: b1, at: 9765723us, for: 200ms, torn: always }
  - { power-off: b2, at: 9765723us, for: 200ms, torn: always }
  - { power-off: b3, at: 9765723us, for: 200ms, torn: always }
checkRecovery: true
