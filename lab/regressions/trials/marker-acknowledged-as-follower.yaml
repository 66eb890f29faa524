name: marker-acknowledged-as-follower
description: A broker replicates a marker as leader, and responds as a follower with a lower high watermark.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 16s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 4
  config:
    zookeeper.max.in.flight.requests: 1
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    min.insync.replicas: 2
    replica.lag.time.max.ms: 2000
    replica.fetch.max.bytes: 200
    log.retention.check.interval.ms: 800
    log.initial.task.delay.ms: 200
    log.cleaner.backoff.ms: 800
    offsets.topic.num.partitions: 1
    offsets.topic.segment.bytes: 4000
    group.min.session.timeout.ms: 4000
    group.max.session.timeout.ms: 4000
    transaction.state.log.num.partitions: 1
    transaction.state.log.segment.bytes: 2000
    transaction.max.timeout.ms: 60000
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    transaction.remove.expired.transaction.cleanup.interval.ms: 500
  zookeeperConfig:
    initLimit: 15
    snapCount: 10
    electionNotificationTimeoutMs: 400
    electionConnectTimeoutMs: 500
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
producers:
  - rate: 3
    maxOpen: 100
    config:
      delivery.timeout.ms: 1500
      request.timeout.ms: 700
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 10000
consumers:
  - count: 2
    group: billing
    seeks: true
    commit: before
    config:
      isolation.level: read_committed
      partition.assignment.strategy: sticky
faults:
  - {
      delay-messages: "zk1, b1, b2, b3, b4, p1, t1, c1, c2, operator",
      at: 1s,
      for: 14s,
      type: Fetch.request,
      rate: 10%,
      by: 545ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, b4, p1, t1, c1, c2, operator",
      at: 1s,
      for: 14s,
      type: Fetch.response,
      rate: 10%,
      by: 76ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, b4, p1, t1, c1, c2, operator",
      at: 1s,
      for: 14s,
      type: WriteTxnMarkers.response,
      rate: 10%,
      by: 1298ms
    }
  - { delay-messages: t1, at: 1s, for: 2260ms, type: FindCoordinator.response, by: 514ms }
  - { stop: p1, at: 1347ms, for: 12ms }
  - { kill: b3, at: 1387ms, for: 58ms }
  - { stop: c1, at: 1515ms, for: 36ms }
  - { kill: p1, at: 2681ms, for: 791ms }
  - { kill: b4, at: 2795ms, for: 252ms }
  - { stop: c2, at: 3965ms, for: 4040ms }
  - { delay-messages: c2, at: 5054ms, for: 6ms, type: InitProducerId.request, by: 290ms }
  - { stop: b2, at: 6138ms, for: 4160ms }
  - { delay-messages: t1, at: 8429ms, for: 41ms, type: JoinGroup.request, by: 50ms }
  - { partition: c1, at: 8466ms, for: 256ms, peers: "zk1, b1, b2, b3, b4" }
  - { delay-messages: c1, at: 8989ms, for: 12ms, type: Fetch.request, by: 78ms }
  - { kill: t1, at: 10424ms, for: 525ms }
  - { kill: b3, at: 10474ms, for: 1680ms }
  - { delay-messages: b3, at: 10911ms, for: 74ms, type: Fetch.response, by: 53ms }
  - { delay-messages: c2, at: 11090ms, for: 4ms, type: Fetch.response, by: 125ms }
admin:
  - { at: 740ms, cancel-reassignment: orders-0 }
  - { at: 2218ms, reassign: orders-0, to: [ 4, 2, 3, 1 ], via: zookeeper }
  - { at: 2934ms, reassign: orders-0, to: [ 2, 3, 4, 1 ] }
  - { at: 4398ms, reassign: orders-0, to: [ 1, 4, 3 ], via: zookeeper }
  - { at: 4924ms, reassign: orders-0, to: [ 4, 2, 1 ] }
  - { at: 5362ms, reassign: orders-0, to: [ 4, 2 ] }
  - { at: 6695ms, reassign: orders-0, to: [ 2, 1 ] }
  - { at: 8348ms, delete-topic: scratch }
  - { at: 9614ms, reassign: orders-0, to: [ 4, 2, 1, 3 ], via: zookeeper }
  - { at: 10299ms, add-partitions: scratch, count: 2 }
  - { at: 11024ms, add-partitions: scratch, count: 3 }
  - { at: 11471ms, cancel-reassignment: orders-0 }
  - { at: 12481ms, reassign: orders-0, to: [ 1, 4, 3 ] }
  - { at: 13132ms, depose: controller }
  - { at: 14041ms, delete-topic: scratch }
  - { at: 14859ms, reassign: orders-0, to: [ 2, 3, 1 ] }
  - { at: 15625ms, cancel-reassignment: orders-1 }
  - { at: 0ms, create-topic: scratch, replicationFactor: 1 }
