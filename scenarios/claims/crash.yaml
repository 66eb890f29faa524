name: crash
description: >-
  Brokers and ZooKeeper servers are killed and restarted. Memory is lost, but the page cache and
  disk survive. This is the base for claims that must hold under any number of process crashes.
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
  kinds: [kill, fast-restart]
  intensity: { pick: [medium, high] }
  dataLoss: false
