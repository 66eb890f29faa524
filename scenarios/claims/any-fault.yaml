name: any-fault
description: >-
  Every fault that the nemesis can generate, including power loss and disks that ignore fsync.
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
  intensity: { pick: [medium, high] }
  dataLoss: true
