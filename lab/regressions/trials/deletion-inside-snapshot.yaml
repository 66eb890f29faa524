name: deletion-inside-snapshot
description: ZooKeeper is killed after it logs the deletion of /controller, and again just after its next snapshot.
timeouts: fast
duration: 8s
cluster: { zookeeper: 1, config: { zookeeper.session.timeout.ms: 4000 } }
topics:
  - { name: orders, partitions: 1, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 2, config: { acks: all } }
admin:
  - { at: 1s, depose: controller }
faults:
  - { kill: zk1, at: 900ms, when: zk1 reports ZkTxnPrepared with txn.type=delete, for: 10ms }
  - { crash-point: zk1, at: 900ms, when: zk1 reports NodeStarted, step: write, nth: 3, by: kill, for: 300ms }
  - { rolling-restart: brokers, at: 5s, for: 300ms, by: 500ms }
