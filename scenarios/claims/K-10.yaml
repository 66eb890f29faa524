name: k-10
description: >-
  The active controller's clock jumps ahead. It concludes that its followers stopped fetching, and
  resigns (K-10).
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
  - { clock-jump: controller-leader, at: 5s, by: +30s }
