name: reader-behind-lost-marker
description: A new leader lacks a marker, so a reader waits for a transaction that had ended.
timeouts: fast
kafka: "4.0"
duration: 20661ms
converge: 1m
checkRecovery: true
cluster:
  racks: []
  zookeeper: 0
  controllers: 3
  config:
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    min.insync.replicas: 2
    replica.lag.time.max.ms: 1000
    log.flush.offset.checkpoint.interval.ms: 500
    offsets.topic.num.partitions: 1
    group.consumer.session.timeout.ms: 1500
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 300
zones:
  names:
    - a
    - b
    - c
  latency: 1ms
  nodes: {}
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      segment.bytes: 2000
producers:
  - rate: 8
    maxOpen: 100
    config:
      batch.size: 400
      request.timeout.ms: 1000
transfers:
  count: 1
  accounts: 10
  rate: 2
  aborts: 30
  config:
    transaction.timeout.ms: 2000
consumers:
  - count: 2
    group: billing
    pollTimeout: 200ms
    config:
      isolation.level: read_committed
      group.protocol: consumer
      max.poll.interval.ms: 3000
faults:
  - { stop: b2, at: 2.5s, for: 1750ms }
  - { stop: b3, at: 2.5s, for: 1750ms }
  - { power-off: b1, at: 4225ms, for: 800ms }
  - { pause: c2, at: 8450ms, for: 500ms }
  - { pause: b1, at: 9550ms, for: 1062ms }
  - { stop: b1, at: 11325ms, for: 1062ms }
  - { pause: b2, at: 13099ms, for: 1062ms }
  - { partition: b2, at: 14161ms, for: 2.3s, peers: "ctl1, ctl2, ctl3, b1, b2, b3" }
  - { stop: b3, at: 17061ms, for: 750ms }
  - { stop: b2, at: 18186ms, for: 750ms }
  - { stop: b1, at: 19311ms, for: 750ms }
owed:
  waivers:
    - only-copy-lost
    - disk-lost-records
    - last-replica-lost-records
    - last-known-leader
    - hole-in-log
    - log-replaced
    - members-forgotten
    - transactions-torn
  sends: true
  rereads: true
  outages: true
