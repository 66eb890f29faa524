name: power-loss
description: >-
  Machines lose power, along with any unflushed data. This is the base for claims about on-disk
  durability.
timeouts: fast
duration: 30s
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
  kinds: [power-off]
  intensity: { pick: [medium, high] }
  dataLoss: true
