# npx --no -- trial run zookeeper-open-log-deleted --seed 1 --real --zookeeper 3.9.3
name: zookeeper-open-log-deleted
description: A ZooKeeper server's disk is full as it begins a log. It deletes that file, and keeps writing to it.
timeouts: fast
duration: 4s
converge: 20s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # After a restart, the first transaction creates a new log.
  - { kill: zk1, at: 1500ms, for: 1ms }
  - { disk-full: zk1, at: 1520ms, for: 300ms }
  # Only zk1 and the leader acknowledge the next writes, and the leader is down when zk1 restarts.
  - { kill: zk2, at: 2s, for: 1100ms }
  - { kill: zk1, at: 3s, for: 100ms }
  - { kill: zk3, at: 3s, for: 900ms }
