# npx --no -- trial run zookeeper-log-header-lost --seed 1 --real --zookeeper 3.9.3
name: zookeeper-log-header-lost
description: A ZooKeeper server loses power while it has two new logs that it has not synced.
timeouts: fast
duration: 4s
converge: 20s
cluster: { brokers: 0, zookeeper: 3, zookeeperConfig: { snapCount: 4 } }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # The slow disk makes one batch of transactions span several logs.
  - { slow-disk: zk1, at: 1500ms, for: 1500ms, by: 900ms }
  - { power-off: zk1, at: 3s, for: 100ms, unsynced: lost, torn: never }
