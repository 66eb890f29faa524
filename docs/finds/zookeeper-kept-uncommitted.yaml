# npx --no -- trial run zookeeper-kept-uncommitted --seed 1 --real
name: zookeeper-kept-uncommitted
description: A ZooKeeper server takes a snapshot with uncommitted transactions, and later truncates them.
timeouts: fast
duration: 5s
converge: 20s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # The leader, zk3, logs transactions that the others never get.
  - { latency: zk3, peers: zookeeper, direction: out, by: 900ms, at: 1200ms, for: 800ms }
  - { kill: zookeeper, at: 2s, for: 100ms }
  # It wins the election and takes a snapshot, but cannot reach its followers.
  - { partition: zk3, peers: zookeeper, at: 2200ms, for: 200ms }
  - { kill: zk3, at: 2400ms, for: 600ms }
  - { kill: "zk1, zk2", at: 2400ms, for: 100ms }
  # After a write in its own epoch, the next leader would send a snapshot instead of a TRUNC.
  - { partition: "zkc1, zkc2", peers: zookeeper, at: 2s, for: 1500ms }
