# npx --no -- trial run zookeeper-log-gap --seed 1 --real
name: zookeeper-log-gap
description: A ZooKeeper follower with a slow disk loses its leader. It rejoins with a gap in its log, and later restarts.
timeouts: fast
duration: 5s
converge: 20s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # The follower applies what the others commit, while its own log lags behind.
  - { slow-disk: zk1, at: 1500ms, for: 500ms, by: 800ms }
  - { partition: zk1, peers: zookeeper, at: 2200ms, for: 600ms }
  - { reset: zk1, peers: zookeeper, at: 2200ms }
  - { kill: zk1, at: 4500ms, for: 100ms }
