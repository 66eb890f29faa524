name: diff-across-gap
description: A ZooKeeper server that has overwritten its snapshot is elected with a gap in its log, and sends a follower a DIFF that skips it.
timeouts: fast
phase: 0
duration: 10s
converge: 20s
cluster: { brokers: 0, zookeeper: 5, zookeeperConfig: { snapCount: 2 } }
zookeeperClients: { count: 3, rate: 30, sessionTimeout: 4s }
faults:
  - { kill: zk1, at: 500ms, for: 7s }
  - { kill: zk5, at: 500ms, for: 3500ms }
  # After a restart, the others no longer have in memory what zk5 has missed.
  - { kill: "zk2, zk3, zk4", at: 2680ms, for: 100ms }
  # zk5 loses the snapshot that it got and then overwrote. It is elected before zk1 returns.
  - { power-off: zk5, at: 5s, for: 10ms, unsynced: lost }
  - { kill: "zk2, zk3, zk4", at: 5s, for: 10ms }
