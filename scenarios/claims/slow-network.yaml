name: slow-network
description: >-
  Packets between brokers are lost and delayed, with no crashes or leader changes. Links to
  ZooKeeper are left alone, because an expired session would move leaders.
timeouts: fast
duration: 30s
cluster:
  config:
    auto.leader.rebalance.enable: false
topics:
  - name: orders
    partitions: 2
    replicationFactor: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - count: 2
    rate: 20
    config:
      acks: all
consumers:
  - count: 1
    reassignEvery: 5s
faults:
  - latency: brokers
    peers: brokers
    by: { pick: [5ms, 50ms, 300ms] }
    jitter: { pick: [1ms, 20ms, 200ms] }
    at: 3s
    for: 24s
  - loss: any(brokers)
    peers: brokers
    rate: { pick: [1%, 5%, 20%] }
    at: { pick: [3s, 10s, 18s] }
    for: 8s
