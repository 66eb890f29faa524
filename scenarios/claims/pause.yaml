name: pause
description: >-
  Processes pause, as in a long garbage collection, and resume as zombies.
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
  kinds: [pause]
  intensity: { pick: [medium, high] }
  dataLoss: false
