name: marker-lost-in-same-epoch
description: A leader loses a marker and leads again in the same epoch, so a consumer waits for the reopened transaction.
timeouts: fast
kafka: "3.9"
phase: 0
duration: 14s
converge: 1m
checkRecovery: true
cluster:
  racks: []
  config:
    min.insync.replicas: 2
    replica.lag.time.max.ms: 1000
    replica.fetch.wait.max.ms: 250
    offsets.topic.num.partitions: 1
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
    config:
      min.insync.replicas: 2
      segment.bytes: 2000
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - rate: 8
    maxOpen: 100
    config:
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
faults:
  - { power-off: b1, at: 100ms, for: 2.1s, unsynced: lost }
  - { clog: b1, at: 5.2s, for: 4s, peers: "p1, t1, c1", direction: out }
  - { stop: b1, at: 7.4s, for: 1.8s }
  - { drop-messages: b2, at: 9s, for: 2s, peers: "b1, b3", type: Fetch.request }
  - { power-off: b2, at: 10.7s, for: 900ms }
  - { power-off: zk1, at: 12s, for: 1s }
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
