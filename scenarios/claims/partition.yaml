name: partition
description: >-
  The network is partitioned and heals. Partitions separate brokers from each other, from ZooKeeper
  or from clients, sometimes in one direction only.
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
  kinds: [partition]
  intensity: { pick: [medium, high] }
  dataLoss: false
