name: isr-grows-during-election
description: A leader adds a replica to the ISR while the controller looks for a new leader.
timeouts: fast
phase: 0
duration: 12s
cluster:
  zookeeper: 1
  brokers: 4
  config:
    feature.alterPartition: false
topics:
  - { name: orders, replicas: [[2, 3], [3, 4], [4, 2]], config: { min.insync.replicas: 1 } }
producers:
  - { rate: 6, keys: 0 }
faults:
  - { latency: controller, at: 300ms, for: 11s, peers: zk1, direction: in, by: 200ms }
  - { partition: b3, at: 500ms, for: 4107ms, peers: b2 }
  - { session-expiry: b2, at: 3740ms }
