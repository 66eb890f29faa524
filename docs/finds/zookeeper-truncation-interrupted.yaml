# npx --no -- trial run zookeeper-truncation-interrupted --seed 1 --real
name: zookeeper-truncation-interrupted
description: A ZooKeeper server dies while it truncates several log files, and restarts with a gap in its log.
timeouts: fast
duration: 5s
converge: 20s
cluster: { brokers: 0, zookeeper: 3, zookeeperConfig: { snapCount: 2 } }
zookeeperClients: { count: 4, rate: 10, sessionTimeout: 4s }
faults:
  # The leader, zk3, logs transactions that the others never get.
  - { latency: zk3, peers: zookeeper, direction: out, by: 900ms, at: 1200ms, for: 800ms }
  - { kill: "zk1, zk2", at: 2s, for: 100ms }
  - { kill: zk3, at: 2s, for: 600ms }
  # After a write in its own epoch, the next leader would send a snapshot instead of a TRUNC.
  - { partition: "zkc1, zkc2, zkc3, zkc4", peers: zookeeper, at: 2s, for: 1500ms }
  - { crash-point: zk3, at: 2500ms, for: 500ms, step: delete, nth: 2 }
