name: crash-points
description: >-
  Servers crash in the middle of disk operations. They crash between two writes, or after a sync but
  before responding. Recovery completes or rolls back the partial work (C-1).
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
  - { crash-point: leader(orders-0), at: 3s, for: 4s, step: write, nth: { between: [1, 40] } }
  - { crash-point: any(followers(orders-1)), at: 9s, for: 4s, step: write, nth: { between: [1, 40] } }
  - { crash-point: zk-leader, at: 14s, for: 4s, step: sync, nth: { between: [1, 4] } }
  - { kill: controller, at: 15s, for: 3s }
  - { crash-point: any(zk-followers), at: 20s, for: 4s, step: write, nth: { between: [1, 6] }, by: kill }
  - { kill: controller, at: 21s, for: 3s }
