name: k-27
description: >-
  Failover is slower when a combined broker and active controller dies. Its partition waits for the
  next controller and then for a full session timeout (K-27).
timeouts: fast
duration: 18s
cluster:
  controllers: 3
  combined: true
topics:
  - name: orders
    replicas: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: controller-leader, at: 5s, for: 9s }
