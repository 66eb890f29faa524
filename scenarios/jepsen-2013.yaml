name: jepsen-2013
description: >-
  Jepsen's 2013 result: an unclean election loses acknowledged writes. The leader is partitioned
  from its followers, shrinks the ISR to itself, and keeps acknowledging acks=all writes. It then
  dies, and an out-of-sync replica is elected (C-8).
timeouts: fast
duration: 40s
cluster:
  config:
    # As in 2013: the leader writes its ISR to ZooKeeper itself.
    feature.alterPartition: false
topics:
  - name: orders
    partitions: 1
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
producers:
  - rate: 50
consumers:
  - count: 1
faults:
  - partition: leader(orders-0)
    peers: brokers
    at: 5s
    for: 12s
  - kill: leader(orders-0)
    at: 16s
    for: 18s
expect:
  outside: [C-8]
