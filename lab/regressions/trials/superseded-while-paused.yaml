name: superseded-while-paused
description: ZooKeeper's next leader is paused while it takes over, and the others go on without it.
timeouts: fast
duration: 8s
topics:
  - { name: orders, partitions: 1, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 2, config: { acks: all } }
admin:
  - { at: 5s, create-topic: later }
faults:
  - { kill: zk3, at: 1s, for: 500ms }
  - { pause: zk2, when: zk2 reports ZkEpochEstablished, for: 5s }
