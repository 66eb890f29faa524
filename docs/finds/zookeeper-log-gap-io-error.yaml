# npx --no -- trial run docs/finds/zookeeper-log-gap-io-error.yaml --seed 1 --real --zookeeper 3.9.3
name: zookeeper-log-gap-io-error
description: A ZooKeeper follower's disk fails for a moment. It rejoins with a gap in its log, and later loads it.
timeouts: fast
duration: 4s
converge: 20s
cluster: { brokers: 0, zookeeper: 3, zookeeperConfig: { snapCount: 10 } }
zookeeperClients: { count: 2, rate: 10, sessionTimeout: 4s }
faults:
  # The follower applies what the others commit, while its own log lags behind.
  - { slow-disk: zk1, at: 1500ms, for: 500ms, by: 800ms }
  - { io-error: zk1, at: 2s, for: 600ms }
  # Its next snapshot covers the gap, but is not synced.
  - { power-off: zk1, at: 3200ms, for: 100ms, unsynced: lost, torn: never }
