# npx --no -- trial run zookeeper-epoch-before-log --seed 1 --real
name: zookeeper-epoch-before-log
description: A ZooKeeper follower stores a new epoch, dies before it has logged its DIFF, and wins the next election.
timeouts: fast
duration: 6s
converge: 20s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # zk1 misses some writes. When it returns, zk3 needs it for a new epoch.
  - { kill: zk1, at: 1200ms, for: 1800ms }
  - { kill: zk2, at: 2s, for: 2200ms }
  # Its first three writes are two epochs and the header of a log.
  - { crash-point: zk1, at: 3001ms, for: 1100ms, step: write, nth: 4 }
  - { kill: zk3, at: 4s, for: 1500ms }
