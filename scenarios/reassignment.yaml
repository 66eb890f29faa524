name: reassignment
description: >-
  The controller dies in the middle of a reassignment. The reassignment is stored in the cluster
  metadata, so the next controller completes it. The old replicas are deleted only after the new
  ones are in sync, and no committed record is lost (C-34, KIP-455).
timeouts: fast
duration: 60s
cluster:
  brokers: 6
topics:
  - name: orders
    partitions: 2
    replicas: [[1, 2, 3], [2, 3, 4]]
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
admin:
  - { at: 10s, reassign: orders-0, to: [4, 5, 6] }
  - { at: 30s, reassign: orders-1, to: [5, 6, 1] }
faults:
  # Broker 6 cannot fetch for a while: the first reassignment waits for it.
  - { partition: b6, peers: "leader(orders-0)", at: 9500ms, for: 8s }
  - { kill: controller, at: 12s, for: 15s }
  - { kill: "leader(orders-1)", at: 30050ms, for: 12s }
