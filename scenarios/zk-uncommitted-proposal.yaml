name: zk-uncommitted-proposal
description: >-
  An isolated ZooKeeper leader logs proposals that are never committed. The other servers elect a
  new leader. When the old one returns, its log is truncated or replaced by a snapshot (ZAB-21).
timeouts: fast
duration: 25s
topics:
  - name: orders
    partitions: 3
    config: { min.insync.replicas: 2 }
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: any(brokers), at: 4s, for: 4s }
  - partition: zk-leader
    peers: zk-followers
    at: { pick: ["5300ms", "5500ms", "5700ms", "5900ms", "6100ms"] }
    for: { pick: ["1s", "1500ms", "2s"] }
  - { partition: zk-leader, peers: zk-followers, when: isr(orders-0) shrinks, at: 10s, for: 1500ms }
  - { kill: any(brokers), at: 12s, for: 4s }
  - { kill: zk-leader, when: session expires, at: 10s, repeat: 2, for: 700ms }
