# npx --no -- trial run zookeeper-unsynced-roll --seed 5 --real
name: zookeeper-unsynced-roll
description: A ZooKeeper server loses power after it has begun a new log, and before it has synced the previous one.
timeouts: fast
duration: 4s
converge: 20s
cluster: { brokers: 0, zookeeper: 3, zookeeperConfig: { snapCount: 10 } }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # The slow disk makes one batch of transactions span two logs.
  - { slow-disk: zk1, at: 1500ms, for: 1500ms, by: 900ms }
  # The seed decides how much of each log survives.
  - { power-off: zk1, at: 3s, for: 100ms, unsynced: maybe, torn: always }
