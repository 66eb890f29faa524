name: compacted-by-unindexed-abort
description: A replica misses an abort after a truncation, and its cleaner lets the aborted record supersede a committed one.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 16s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 4
  racks:
    - a
    - b
  config:
    leader.imbalance.check.interval.seconds: 1
    unclean.leader.election.enable: true
    auto.create.topics.enable: false
    min.insync.replicas: 2
    replica.lag.time.max.ms: 1000
    replica.fetch.max.bytes: 200
    leader.replication.throttled.rate: 300
    follower.replication.throttled.rate: 1000
    replication.quota.window.num: 11
    replication.quota.window.size.seconds: 1
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    log.dirs: data1,data2
    log.roll.ms: 500
    log.retention.check.interval.ms: 800
    log.initial.task.delay.ms: 200
    log.cleaner.backoff.ms: 800
    producer.id.expiration.ms: 4000
    producer.id.expiration.check.interval.ms: 500
    offsets.topic.num.partitions: 1
    group.min.session.timeout.ms: 4000
    group.max.session.timeout.ms: 4000
    transaction.state.log.num.partitions: 1
    transaction.max.timeout.ms: 60000
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncation: hw
    feature.truncationOnFetch: false
  zookeeperConfig:
    snapCount: 10
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      segment.bytes: 2000
      cleanup.policy: compact
      min.compaction.lag.ms: 1000
      max.compaction.lag.ms: 3000
      message.timestamp.before.max.ms: 500
      message.timestamp.after.max.ms: 100
      leader.replication.throttled.replicas: "*"
      follower.replication.throttled.replicas: "*"
    replicas: [ [ 1, 4, 2 ], [ 2, 1, 3 ] ]
producers:
  - rate: 3
    maxOpen: 100
    config:
      linger.ms: 200
      delivery.timeout.ms: 12000
      request.timeout.ms: 700
    sends:
      - { at: 196481us, to: orders-1, key: k2 }
      - { at: 529814us, to: orders-1, key: k6 }
      - { at: 863147us, to: orders-0, key: k3 }
      - { at: 1196480us, to: orders-0, key: k9 }
      - { at: 1529813us, to: orders-0, key: k7 }
      - { at: 1863146us, to: orders-1, key: k1 }
      - { at: 2113268us, to: orders-1, key: k6 }
      - { at: 2446601us, to: orders-1, key: k1 }
      - { at: 2779934us, to: orders-1, key: k6 }
      - { at: 3113267us, to: orders-0, key: k4 }
      - { at: 3446600us, to: orders-1, key: k0 }
      - { at: 3779933us, to: orders-0, key: k8 }
      - { at: 4113266us, to: orders-1, key: k1 }
      - { at: 4446599us, to: orders-0, key: k4 }
      - { at: 5329ms, to: orders-0, key: k5 }
      - { at: 5662333us, to: orders-0, key: k7 }
      - { at: 5995666us, to: orders-1, key: k6 }
      - { at: 6328999us, to: orders-0, key: k5 }
      - { at: 6662332us, to: orders-0, key: k9 }
      - { at: 6995665us, to: orders-1, key: k0 }
      - { at: 7328998us, to: orders-0, key: k3 }
      - { at: 7662331us, to: orders-0, key: k5 }
      - { at: 7995664us, to: orders-1, key: k6 }
      - { at: 8328997us, to: orders-0, key: k9 }
      - { at: 8662330us, to: orders-1, key: k1 }
      - { at: 8995663us, to: orders-0, key: k5 }
      - { at: 9328996us, to: orders-0, key: k7 }
      - { at: 9662329us, to: orders-0, key: k9 }
      - { at: 9995662us, to: orders-0, key: k5 }
      - { at: 10328995us, to: orders-0, key: k4 }
      - { at: 10662328us, to: orders-1, key: k1 }
      - { at: 10995661us, to: orders-1, key: k1 }
      - { at: 11328994us, to: orders-0, key: k9 }
      - { at: 11662327us, to: orders-1, key: k0 }
      - { at: 11995660us, to: orders-1, key: k6 }
      - { at: 12328993us, to: orders-1, key: k0 }
      - { at: 12662326us, to: orders-0, key: k9 }
      - { at: 12995659us, to: orders-0, key: k5 }
      - { at: 13328992us, to: orders-0, key: k3 }
      - { at: 13662325us, to: orders-0, key: k8 }
      - { at: 13995658us, to: orders-1, key: k1 }
      - { at: 14328991us, to: orders-1, key: k1 }
      - { at: 14662324us, to: orders-0, key: k8 }
      - { at: 14995657us, to: orders-0, key: k3 }
      - { at: 15328990us, to: orders-1, key: k1 }
      - { at: 15662323us, to: orders-0, key: k9 }
      - { at: 15995656us, to: orders-0, key: k4 }
consumers:
  - group: billing
    config:
      isolation.level: read_committed
      client.rack: b
      metadata.max.age.ms: 5000
  - group: billing
    config:
      isolation.level: read_committed
      client.rack: b
      metadata.max.age.ms: 5000
faults:
  - { loss: "zk1, b1, b2, b3, b4, p1, t1, c1, c2, operator", at: 1s, for: 14s, rate: 1% }
  - { delay-messages: c2, at: 1s, for: 3ms, type: InitProducerId.response, by: 338ms }
  - { pause: b2, at: 1167ms, for: 1ms }
  - { kill: p1, at: 1993ms, for: 1ms }
  - { delay-messages: c1, at: 2062ms, for: 1ms, type: JoinGroup.request, by: 63ms }
  - { delay-messages: b2, at: 2109ms, for: 1ms, type: JoinGroup.request, by: 708ms }
  - { pause: b3, at: 2130ms, for: 1830ms }
  - { stop: b3, at: 2162ms, for: 734ms }
  - { reset: t1, at: 2341ms, peers: b4 }
  - { delay-messages: p1, at: 2450ms, for: 1170ms, type: AddPartitionsToTxn.response, by: 969ms }
  - { pause: b2, at: 2470ms, for: 1724ms }
  - { partition: c1, at: 2539ms, for: 46ms, peers: b4, direction: in }
  - { delay-messages: p1, at: 2784ms, for: 1440ms, type: JoinGroup.response, by: 1077ms }
  - { reset: c2, at: 2902ms }
  - { loss: b2, at: 3250ms, for: 3540ms, direction: out, rate: 44.4% }
  - { loss: p1, at: 4228ms, for: 2690ms, rate: 2.1% }
  - { pause: p1, at: 4585ms, for: 744ms }
  - { partition: t1, at: 4626ms, for: 2564ms, peers: "b1, b2, b3, b4" }
  - { delay-messages: p1, at: 4811ms, for: 1ms, type: AddPartitionsToTxn.response, by: 32ms }
  - { pause: b1, at: 5321ms, for: 1ms }
  - { loss: b1, at: 5367ms, for: 2541ms, peers: p1, rate: 10.9% }
  - { pause: b3, at: 5458ms, for: 11ms }
  - { delay-messages: b2, at: 5478ms, for: 2820ms, type: InitProducerId.response, by: 32ms }
  - { partition: c2, at: 7489ms, for: 1545ms, peers: b4, direction: in }
  - { pause: b2, at: 7512ms, for: 3ms }
  - { delay-messages: b1, at: 8719ms, for: 3033ms, type: JoinGroup.request, by: 628ms }
  - { io-error: b4, at: 9s, for: 2280ms, directory: data2 }
  - { kill: c2, at: 9087ms, for: 3ms }
  - { partition: b3, at: 9233ms, for: 505ms, peers: "b1, b2, b3, b4", direction: out }
  - { kill: c2, at: 10007ms, for: 1ms }
  - { loss: c2, at: 10046ms, for: 1ms, peers: "zk1, b1, b2, b3, b4", direction: in, rate: 3.3% }
  - { partition: c2, at: 10828ms, for: 152ms, peers: c1 }
  - { partition: b2, at: 11034ms, for: 2520ms, peers: zk1 }
  - { reset: b2, at: 11129ms }
  - { kill: b2, at: 11413ms, for: 4160ms }
  - { reset: c1, at: 12.3s }
  - { partition: c2, at: 12417ms, for: 170ms, peers: b2, direction: out }
  - { reset: c2, at: 13435ms }
  - { loss: b2, at: 13507ms, for: 1143ms, rate: 30.9% }
  - { partition: b2, at: 13768ms, for: 1220ms, peers: "p1, t1, c1, c2", direction: in }
  - { pause: p1, at: 14814ms, for: 5ms }
  - { partition: b2, at: 14838ms, for: 115ms }
  - { kill: b1, at: 15s, for: 10ms }
  - { kill: b2, at: 15s, for: 10ms }
  - { kill: b3, at: 15s, for: 10ms }
  - { kill: b4, at: 15s, for: 10ms }
admin:
  - { at: 1040ms, reassign: orders-0, to: [ 4, 1, 3 ] }
  - { at: 2469ms, delete-topic: scratch }
  - { at: 3047ms, reassign: orders-0, to: [ 2, 1, 4 ], via: zookeeper }
  - { at: 4621ms, delete-records: orders-0 }
  - { at: 5300ms, reassign: orders-0, to: [ 3, 1, 2 ] }
  - { at: 5734ms, reassign: orders-0, to: [ 3, 4, 1 ] }
  - { at: 7462ms, reassign: orders-0, to: [ 3, 1, 2 ], throttle: 2000 }
  - { at: 8953ms, reassign: orders-0, to: [ 3, 1 ], throttle: 2000 }
  - { at: 9781ms, delete-records: orders-0 }
  - { at: 10789ms, reassign: orders-0, to: [ 1, 2, 3 ] }
  - { at: 11719ms, reassign: orders-0, to: [ 4, 3 ] }
  - { at: 11809ms, delete-records: orders-0 }
  - { at: 12237ms, reassign: orders-1, to: [ 2, 3, 1 ], throttle: 2000 }
  - { at: 13757ms, reassign: orders-0, to: [ 2, 4, 3 ], via: zookeeper }
  - { at: 15212ms, delete-records: orders-0 }
  - { at: 15671ms, reassign: orders-0, to: [ 2, 1, 4 ] }
  - { at: 0ms, create-topic: scratch, replicationFactor: 1 }
  - {
      at: 15999ms,
      configure-broker: brokers,
      unset: [ leader.replication.throttled.rate, follower.replication.throttled.rate ]
    }
  - { at: 2161ms, set: { num.replica.fetchers: 2, replica.fetch.max.bytes: 150 }, reconfigure: b3 }
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 1500
