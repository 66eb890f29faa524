name: k-2
description: >-
  The active controller is isolated, and another is elected before it resigns (K-2).
timeouts: fast
duration: 15s
cluster:
  controllers: 3
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { partition: controller-leader, at: 5s, for: 8s }
