# npx --no -- trial run zookeeper-diff-not-applied --seed 1 --real
name: zookeeper-diff-not-applied
description: A ZooKeeper follower logs a DIFF, loses its leader before it has applied it, and wins the next election.
timeouts: fast
duration: 6s
converge: 20s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # zk1 misses some writes. When it returns, zk3 needs it for a new epoch.
  - { kill: zk1, at: 1200ms, for: 1800ms }
  - { kill: zk2, at: 2s, for: 2200ms }
  # The latency only makes it easy to kill the leader between NEWLEADER and UPTODATE.
  - { latency: zk1, peers: zk3, direction: out, by: 200ms, at: 3150ms, for: 1s }
  - { kill: zk3, at: 3950ms, for: 1500ms }
