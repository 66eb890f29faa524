name: transaction-hangs-after-loss
description: >-
  The transaction log is lost, and then the end of a partition. A forgotten transaction writes at the reused
  offsets, and stays open.
timeouts: fast
kafka: "2.8"
phase: 0
duration: 19719743us
converge: 1m
checkRecovery: true
cluster:
  racks: []
  config:
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    min.insync.replicas: 2
    replica.lag.time.max.ms: 1000
    num.replica.fetchers: 3
    max.incremental.fetch.session.cache.slots: 0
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
    replicas: [ [ 3, 2, 1 ], [ 1, 3, 2 ] ]
    config:
      min.insync.replicas: 2
      segment.bytes: 2000
producers:
  - rate: 8
    maxOpen: 100
    sends:
      - { at: 2602293us, to: orders-0, key: k8 }
      - { at: 2727293us, to: orders-0, key: k4 }
      - { at: 2977293us, to: orders-0, key: k5 }
      - { at: 3102293us, to: orders-0, key: k5 }
      - { at: 3227293us, to: orders-0, key: k3 }
      - { at: 3477293us, to: orders-0, key: k7 }
      - { at: 3602293us, to: orders-0, key: k7 }
      - { at: 4382536us, to: orders-0, key: k5 }
      - { at: 5007536us, to: orders-0, key: k7 }
      - { at: 5257536us, to: orders-0, key: k5 }
      - { at: 5382536us, to: orders-0, key: k5 }
      - { at: 5632536us, to: orders-0, key: k5 }
      - { at: 5757536us, to: orders-0, key: k5 }
      - { at: 5882536us, to: orders-0, key: k3 }
      - { at: 6007536us, to: orders-0, key: k8 }
      - { at: 6132536us, to: orders-0, key: k4 }
      - { at: 6382536us, to: orders-0, key: k3 }
      - { at: 6632536us, to: orders-0, key: k9 }
      - { at: 6882536us, to: orders-0, key: k9 }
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
  - group: billing
    pollTimeout: 200ms
    config:
      isolation.level: read_committed
      session.timeout.ms: 1500
      max.poll.interval.ms: 3000
  - group: billing
    pollTimeout: 200ms
    config:
      isolation.level: read_committed
      session.timeout.ms: 1500
      max.poll.interval.ms: 3000
faults:
  - { pause: b2, at: 2.5s, for: 1490ms }
  - { pause: b1, at: 2.5s, for: 1490ms }
  - { pause: b2, at: 4244ms, for: 520243us }
  - { pause: b1, at: 4244ms, for: 520243us }
  - { kill: b2, at: 5017243us, for: 1490ms }
  - { kill: b1, at: 5017243us, for: 1490ms }
  - { kill: b3, at: 6507243us, for: 2350ms }
  - { power-off: b3, at: 9457243us, for: 912500us, unsynced: lost }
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
