name: reader-behind-torn-transaction
description: A group waits until the end for a transaction whose coordinator has lost its log.
timeouts: fast
kafka: "3.9"
duration: 21068ms
converge: 1m
checkRecovery: true
cluster:
  racks: []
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
    replicas: [ [ 2, 3, 1 ], [ 3, 1, 2 ] ]
producers:
  - rate: 8
    maxOpen: 100
    config:
      batch.size: 400
      request.timeout.ms: 1000
    sends:
      - { at: 10612206us, to: orders-0, key: k7 }
      - { at: 10737206us, to: orders-0, key: k5 }
      - { at: 10862206us, to: orders-0, key: k8 }
      - { at: 10987206us, to: orders-1, key: k6 }
      - { at: 11362206us, to: orders-1, key: k6 }
      - { at: 11487206us, to: orders-0, key: k4 }
      - { at: 12612206us, to: orders-1, key: k0 }
transfers:
  count: 1
  accounts: 10
  rate: 2
  aborts: 30
  config:
    transaction.timeout.ms: 2000
consumers:
  - group: billing
    pollTimeout: 200ms
    config:
      isolation.level: read_committed
      session.timeout.ms: 1500
      max.poll.interval.ms: 3000
faults:
  - { power-off: b1, at: 2.5s, for: 2075ms }
  - { kill: b2, at: 5175ms, for: 2.4s }
  - { partition: b3, at: 10775ms, for: 3693ms, peers: "p1, t1, c1", direction: out }
  - { kill: b3, at: 12436ms, for: 1056ms }
  - { stop: b3, at: 14468ms, for: 1750ms }
  - { stop: b1, at: 14468ms, for: 1750ms }
  - { power-off: b2, at: 16193ms, for: 675ms }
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
