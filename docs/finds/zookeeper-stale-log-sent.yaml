# npx --no -- trial run zookeeper-stale-log-sent --seed 2 --real
name: zookeeper-stale-log-sent
description: A ZooKeeper server that caught up by SNAP becomes leader, and synchronizes a follower from its log.
timeouts: fast
duration: 7s
converge: 20s
cluster: { brokers: 0, zookeeper: 5 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  - { kill: zk1, at: 1200ms, for: 5s }
  # The leader, zk5, logs transactions that the others never get, so it later needs a snapshot.
  - { latency: zk5, peers: zookeeper, direction: out, by: 900ms, at: 1300ms, for: 700ms }
  - { kill: "zk2, zk3, zk4", at: 2s, for: 100ms }
  - { pause: zk5, at: 2s, for: 2s }
  # The new leader dies, and zk5 takes over.
  - { kill: zk4, at: 5500ms, for: 1s }
