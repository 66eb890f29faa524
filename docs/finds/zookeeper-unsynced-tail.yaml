# npx --no -- trial run zookeeper-unsynced-tail --seed 1 --real
name: zookeeper-unsynced-tail
description: A ZooKeeper server is killed between a write and its sync. It recovers, and later loses power.
timeouts: fast
duration: 5s
converge: 20s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # The slow disk only makes that moment easy to hit.
  - { slow-disk: zk1, at: 1500ms, for: 600ms, by: 400ms }
  - { kill: zk1, at: 2200ms, for: 100ms }
  - { power-off: zk1, at: 4s, for: 100ms, unsynced: lost, torn: never }
