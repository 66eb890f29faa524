name: replaced-member-heartbeat
description: A replaced static member has a heartbeat waiting.
timeouts: medium
duration: 30s
converge: 2m
cluster:
  zookeeper: 5
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 3000
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 1073741824
    log.retention.ms: 3000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
    feature.truncationOnFetch: true
    feature.alterPartition: false
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 2, rate: 20, config: { acks: all, max.in.flight.requests.per.connection: 5, linger.ms: 0 } }
consumers:
  - count: 2
    reassignEvery: 1h
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
  - count: 2
    group: billing
    static: true
    assignor: cooperative-sticky
    processing: 10ms
    config:
      max.poll.records: 50
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
      heartbeat.interval.ms: 250
      max.poll.interval.ms: 1500
faults:
  - { kill: zk5, at: 8803us, for: 626ms }
  - { partition: zk3, at: 216152us, for: 2507ms, peers: "zk1, zk2, zk3, zk4, zk5", direction: out }
  - { power-off: zk1, at: 643610us, for: 210ms }
  - { power-off: zk2, at: 643610us, for: 210ms }
  - { power-off: zk3, at: 643610us, for: 210ms }
  - { power-off: zk4, at: 643610us, for: 210ms }
  - { power-off: zk5, at: 643610us, for: 210ms }
  - { latency: zk3, at: 1s, for: 9956193us, by: 10ms }
  - { latency: zk1, at: 1s, for: 9956193us, peers: "b1, b2, b3, b4, b5", direction: in, by: 2ms }
  - { latency: b4, at: 1s, for: 9956193us, peers: "b1, b2, b3, b4, b5", direction: in, by: 2ms }
  - { kill: zk3, at: 1060355us, for: 2132ms }
  - { kill: b2, at: 1616531us, for: 86ms }
  - { kill: zk1, at: 2517870us, for: 83ms }
  - { kill: zk2, at: 2517870us, for: 83ms }
  - { kill: zk3, at: 2517870us, for: 83ms }
  - { kill: zk4, at: 2517870us, for: 83ms }
  - { kill: zk5, at: 2517870us, for: 83ms }
  - { power-off: zk5, at: 3003710us, for: 390ms }
  - { stop: b3, at: 3938ms, for: 3888ms }
  - { kill: zk1, at: 3980454us, for: 350ms }
  - { kill: zk2, at: 3980454us, for: 350ms }
  - { kill: zk3, at: 3980454us, for: 350ms }
  - { kill: zk4, at: 3980454us, for: 350ms }
  - { kill: zk5, at: 3980454us, for: 350ms }
  - { delay-messages: "b1, b2, b3, b4, b5", at: 4s, for: 500ms, type: EndTxn.request, by: 2s }
  - { kill: p1, at: 4.5s, for: 200ms }
  - { kill: c1, at: 4.5s, for: 200ms }
  - { kill: c3, at: 4.5s, for: 200ms }
  - { pause: zk4, at: 4564211us, for: 2717ms }
  - { power-off: zk3, at: 4565337us, for: 1226ms }
  - { delay-messages: "b1, b2, b3, b4, b5", at: 5s, for: 1m, type: JoinGroup.request, rate: 30%, by: 5s }
  - { power-off: zk1, at: 7281791us, for: 202ms }
  - { power-off: zk2, at: 7281791us, for: 202ms }
  - { power-off: zk3, at: 7281791us, for: 202ms }
  - { power-off: zk4, at: 7281791us, for: 202ms }
  - { power-off: zk5, at: 7281791us, for: 202ms }
  - { power-off: zk1, at: 7961869us, for: 616ms }
  - { power-off: zk2, at: 7961869us, for: 616ms }
  - { power-off: zk3, at: 7961869us, for: 616ms }
  - { power-off: zk4, at: 7961869us, for: 616ms }
  - { power-off: zk5, at: 7961869us, for: 616ms }
  - { power-off: zk1, at: 8815390us, for: 272ms }
  - { power-off: zk2, at: 8815390us, for: 272ms }
  - { power-off: zk3, at: 8815390us, for: 272ms }
  - { power-off: zk4, at: 8815390us, for: 272ms }
  - { power-off: zk5, at: 8815390us, for: 272ms }
  - { partition: zk1, at: 8819057us, for: 275ms, peers: "p1, p2, c1, c2, c3, c4", direction: in }
  - { pause: b5, at: 9578261us, for: 219ms }
  - { power-off: zk1, at: 9581746us, for: 260ms }
  - { power-off: zk2, at: 9581746us, for: 260ms }
  - { power-off: zk3, at: 9581746us, for: 260ms }
  - { power-off: zk4, at: 9581746us, for: 260ms }
  - { power-off: zk5, at: 9581746us, for: 260ms }
  - { power-off: zk1, at: 10642681us, for: 481ms }
  - { power-off: zk2, at: 10642681us, for: 481ms }
  - { power-off: zk3, at: 10642681us, for: 481ms }
  - { power-off: zk4, at: 10642681us, for: 481ms }
  - { power-off: zk5, at: 10642681us, for: 481ms }
  - { latency: zk5, at: 10956193us, for: 5479922us, direction: in, by: 200ms }
  - { latency: zk4, at: 10956193us, for: 5479922us, peers: "zk1, zk2, zk3, zk4, zk5", by: 200ms }
  - { latency: zk3, at: 10956193us, for: 5479922us, direction: in, by: 2ms }
  - { fast-restart: b1, at: 12021ms, for: 491ms }
  - { fast-restart: b5, at: 12021ms, for: 491ms }
  - { power-off: zk2, at: 12430675us, for: 500ms }
  - { partition: b1, at: 12574656us, for: 2077ms, direction: in }
  - { kill: zk1, at: 12647091us, for: 869ms }
  - { kill: zk2, at: 12647091us, for: 869ms }
  - { kill: zk3, at: 12647091us, for: 869ms }
  - { kill: zk4, at: 12647091us, for: 869ms }
  - { kill: zk5, at: 12647091us, for: 869ms }
  - { pause: zk2, at: 13926732us, for: 81ms }
  - { kill: zk1, at: 15023008us, for: 60ms }
  - { kill: zk2, at: 15023008us, for: 60ms }
  - { kill: zk3, at: 15023008us, for: 60ms }
  - { kill: zk4, at: 15023008us, for: 60ms }
  - { kill: zk5, at: 15023008us, for: 60ms }
  - { latency: zk2, at: 16436115us, for: 10868051us, peers: "zk1, zk2, zk3, zk4, zk5", direction: out, by: 10ms }
  - { latency: b2, at: 16436115us, for: 10868051us, peers: "b1, b2, b3, b4, b5", direction: out, by: 200ms }
  - { latency: b4, at: 16436115us, for: 10868051us, direction: out, by: 200ms }
  - { kill: zk1, at: 16499386us, for: 1060ms }
  - { kill: zk2, at: 16499386us, for: 1060ms }
  - { kill: zk3, at: 16499386us, for: 1060ms }
  - { kill: zk4, at: 16499386us, for: 1060ms }
  - { kill: zk5, at: 16499386us, for: 1060ms }
  - { kill: zk1, at: 17784507us, for: 375ms }
  - { kill: zk2, at: 17784507us, for: 375ms }
  - { kill: zk3, at: 17784507us, for: 375ms }
  - { kill: zk4, at: 17784507us, for: 375ms }
  - { kill: zk5, at: 17784507us, for: 375ms }
  - { pause: zk2, at: 17798271us, for: 474ms }
  - { power-off: zk5, at: 18385432us, for: 2219ms }
  - { power-off: zk1, at: 21457306us, for: 2615ms }
  - { power-off: zk2, at: 21457306us, for: 2615ms }
  - { power-off: zk3, at: 21457306us, for: 2615ms }
  - { power-off: zk4, at: 21457306us, for: 2615ms }
  - { power-off: zk5, at: 21457306us, for: 2615ms }
  - { power-off: zk1, at: 24298091us, for: 2239ms }
  - { power-off: zk2, at: 24298091us, for: 2239ms }
  - { power-off: zk3, at: 24298091us, for: 2239ms }
  - { power-off: zk4, at: 24298091us, for: 2239ms }
  - { power-off: zk5, at: 24298091us, for: 2239ms }
  - { power-off: zk2, at: 24307096us, for: 2470ms }
  - { reset: b1, at: 24577ms }
  - { slow-disk: b2, at: 25681ms, for: 1739ms, by: 10ms }
  - { power-off: b2, at: 26652413us, for: 2295ms }
  - { power-off: zk1, at: 26742956us, for: 27ms }
  - { power-off: zk2, at: 26742956us, for: 27ms }
  - { power-off: zk3, at: 26742956us, for: 27ms }
  - { power-off: zk4, at: 26742956us, for: 27ms }
  - { power-off: zk5, at: 26742956us, for: 27ms }
  - { kill: zk1, at: 26744742us, for: 151ms }
  - { latency: zk5, at: 27304166us, for: 2695834us, direction: out, by: 200ms }
  - { latency: b5, at: 27304166us, for: 2695834us, direction: out, by: 2ms }
  - { latency: b1, at: 27304166us, for: 2695834us, direction: out, by: 50ms }
  - { partition: zk5, at: 29862803us, for: 298ms }
admin:
  - { at: 12446ms, delete-topic: payments }
  - { at: 19169ms, create-topic: payments, partitions: 2, replicationFactor: 3, config: { min.insync.replicas: 2, cleanup.policy: delete, min.cleanable.dirty.ratio: 0.5 } }
  - { at: 11612ms, reassign: payments-1, to: [ 4, 5, 1 ] }
checkRecovery: true
