name: stream-application
description: >-
  An exactly-once application turns orders into invoices under random faults. Members, brokers and
  ZooKeeper servers are killed, paused and partitioned. No stored data is lost.
timeouts: fast
duration: 30s
cluster: { config: { transaction.state.log.num.partitions: 1, offsets.topic.num.partitions: 1 } }
topics:
  - name: orders
    partitions: 4
    replicationFactor: 3
    config: &safe
      min.insync.replicas: 2
      unclean.leader.election.enable: false
  - name: invoices
    partitions: 2
    replicationFactor: 3
    config: *safe
producers:
  - { rate: 40, topics: [orders], config: { acks: all } }
streams: { count: 2, from: orders, to: invoices }
nemesis:
  intensity: { pick: [low, medium, high] }
  dataLoss: false
  clients: true
  reactive: eager
