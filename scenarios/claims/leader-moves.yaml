name: leader-moves
description: >-
  Leadership moves gracefully. Brokers shut down and restart, and preferred leaders are reelected.
timeouts: fast
duration: 30s
cluster:
  config:
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 3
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
nemesis:
  kinds: [stop]
  intensity: { pick: [medium, high] }
  dataLoss: false
