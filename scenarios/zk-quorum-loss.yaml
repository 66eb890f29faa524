name: zk-quorum-loss
description: >-
  ZooKeeper loses its quorum. Replication continues and sessions do not expire, but elections and
  ISR changes have to wait. A partition whose leader dies in the meantime goes offline (C-10, C-26,
  C-27).
timeouts: fast
duration: 30s
topics:
  - name: orders
    partitions: 2
    config: { min.insync.replicas: 2 }
producers:
  - rate: 30
consumers:
  - count: 1
faults:
  - { kill: majority(zookeeper), at: 4s, for: 10s }
  - { kill: leader(orders-0), at: 9s, for: 8s }
