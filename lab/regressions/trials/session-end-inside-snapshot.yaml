name: session-end-inside-snapshot
description: The expiry of a broker's session takes effect inside a snapshot of ZooKeeper.
timeouts: fast
duration: 8s
cluster: { zookeeper: 1, config: { zookeeper.session.timeout.ms: 4000 } }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 2 }]
faults:
  - { kill: b2, at: 500ms, for: 6s }
  - { kill: zk1, at: 900ms, when: zk1 reports ZkTxnPrepared with txn.type=closeSession, for: 10ms }
  - { crash-point: zk1, at: 900ms, when: zk1 reports NodeStarted, step: write, nth: 3, by: kill, for: 400ms }
