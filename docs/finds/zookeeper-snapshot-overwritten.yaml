# npx --no -- trial run zookeeper-snapshot-overwritten --seed 1 --real
name: zookeeper-snapshot-overwritten
description: A ZooKeeper server becomes leader right after a SNAP, and dies while it rewrites that snapshot.
timeouts: fast
duration: 7s
converge: 20s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # zk3 has no transactions yet, so it gets a snapshot from zk2. zk1 misses that epoch.
  - { kill: zk3, at: 0s, for: 2500ms }
  - { kill: zk1, at: 2s, for: 1500ms }
  # No write follows that snapshot.
  - { partition: "zkc1, zkc2", peers: zookeeper, at: 1900ms, for: 2500ms }
  # zk3 is elected, and dies. It still has the highest epoch, so it is elected again.
  - { kill: zk2, at: 3400ms, for: 3s }
  - { crash-point: zk3, at: 3400ms, for: 600ms, step: write, nth: 1 }
  - { kill: zk1, at: 3900ms, for: 100ms }
