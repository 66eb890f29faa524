name: write-behind-held-fetches
description: A leader holds every fetch, because a follower may take less than its minimum, so a write waits until that follower leaves the ISR.
timeouts: fast
kafka: "3.9"
duration: 12s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    replica.fetch.min.bytes: 200
    replica.fetch.max.bytes: 1
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ], [ 3, 1, 2 ], [ 1, 2, 3 ], [ 2, 1, 3 ] ]
producers:
  - config:
      acks: all
      enable.idempotence: true
    sends:
      - { at: 10s, to: orders-3 }
  - rate: 5
    keys: 200
    partitioner: default
    maxOpen: 100
    value: "{{uuid}} für 5 € 🚚"
    config:
      acks: "1"
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
