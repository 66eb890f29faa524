name: bridge-partition
description: >-
  The cluster splits into two halves joined by one node. Leaders on the wrong side must step down,
  and no partition commits records on both sides (C-1, C-19).
timeouts: fast
duration: 30s
cluster: { brokers: 4 }
topics:
  - name: orders
    partitions: 3
    config: { min.insync.replicas: 2 }
producers:
  - rate: 30
consumers:
  - count: 1
faults:
  - { partition: servers, shape: bridge, at: 4s, for: 8s }
  - { partition: brokers, shape: bridge, at: 18s, for: 6s }
