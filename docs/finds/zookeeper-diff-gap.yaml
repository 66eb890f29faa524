# npx --no -- trial run zookeeper-diff-gap --seed 1 --real --zookeeper 3.9.3
name: zookeeper-diff-gap
description: A ZooKeeper follower that caught up by DIFF becomes leader, and synchronizes a stale follower.
timeouts: fast
duration: 6s
converge: 20s
cluster: { brokers: 0, zookeeper: 5 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  - { kill: zk1, at: 1200ms, for: 4s }
  - { kill: zk4, at: 2s, for: 1s }
  # The leader dies, and zk4 takes over.
  - { kill: zk5, at: 4s, for: 1900ms }
