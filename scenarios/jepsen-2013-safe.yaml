name: jepsen-2013-safe
description: >-
  Safe settings survive the faults of jepsen-2013. With min.insync.replicas=2 and clean elections
  only, the isolated leader rejects acks=all writes and no out-of-sync replica is elected. Writes
  fail for a while, but no acknowledged record is lost (C-1).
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
      min.insync.replicas: 2
      unclean.leader.election.enable: false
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
