name: groups
description: >-
  Group members, brokers and ZooKeeper servers are killed, paused and partitioned. No stored data is
  lost.
timeouts: fast
duration: 30s
topics:
  - name: orders
    partitions: 4
    replicationFactor: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - count: 1
    rate: 40
    config:
      acks: all
consumers:
  - { count: 3, group: billing, commit: after, processing: 2ms }
nemesis:
  intensity: { pick: [medium, high] }
  dataLoss: false
  clients: true
