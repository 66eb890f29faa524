name: reassignment-cancelled
description: >-
  Stalled reassignments are replaced or canceled. One waits for a broker that cannot fetch and is
  given a new target. Another is canceled after its new broker dies. Added replicas are removed
  immediately, in sync or not, and the partition stays available (C-34, KIP-455). Finally, one
  replica is added and another is removed.
timeouts: fast
duration: 60s
cluster:
  brokers: 5
topics:
  - name: orders
    partitions: 2
    replicas: [[1, 2, 3], [2, 3, 1]]
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
admin:
  - { at: 8s, reassign: orders-0, to: [1, 4, 5] }
  - { at: 12s, reassign: orders-0, to: [1, 2, 4] }
  - { at: 25s, reassign: orders-1, to: [2, 3, 1, 5] }
  - { at: 30s, cancel-reassignment: orders-1 }
  - { at: 40s, reassign: orders-1, to: [2, 3, 1, 4] }
  - { at: 50s, reassign: orders-1, to: [3, 1, 4] }
faults:
  - { partition: b5, peers: "leader(orders-0)", at: 7500ms, for: 9s }
  - { partition: b5, peers: "leader(orders-1)", at: 24500ms, for: 9s }
  - { kill: b5, at: 27s, for: 10s }
