name: finalized-early
description: An operator finalizes a migration while the brokers still run in ZooKeeper mode.
timeouts: fast
duration: 1s
converge: 10s
cluster: { zookeeper: 1, brokers: 2 }
topics: [{ name: orders, replicationFactor: 2, config: { retention.ms: 3600000 } }]
producers: [{ rate: 5 }]
rollout:
  controllers: 1
  patience: 5s
  steps:
    - { start: controllers }
    - { roll: brokers, mode: migration }
    - { until: dual-write }
    - { roll: controllers, mode: kraft }
    - { roll: brokers, mode: kraft }
    - { until: finalized }
