name: transfers
description: >-
  Transactional money transfers run under random faults. Producers, brokers and ZooKeeper servers
  are killed, paused and partitioned. No stored data is lost.
timeouts: fast
duration: 30s
cluster: { config: { transaction.state.log.num.partitions: 1 } }
topics:
  - name: accounts
    partitions: 4
    replicationFactor: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
transfers:
  count: 3
  rate: 20
  aborts: 20
  config:
    # The short timeout makes the coordinator abort some transactions.
    transaction.timeout.ms: { pick: [60000, 60000, 3000] }
consumers:
  - { config: { isolation.level: read_committed } }
nemesis:
  intensity: { pick: [low, medium, high] }
  dataLoss: false
  clients: true
  reactive: eager
