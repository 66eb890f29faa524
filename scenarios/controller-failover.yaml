name: controller-failover
description: >-
  Controllers fail one after another under load. One fails together with a partition leader. Each
  new controller loads the committed state, fences its predecessor with the controller epoch, and
  completes any pending work (C-25, C-26).
timeouts: medium
duration: 90s
cluster:
  brokers: 4
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
faults:
  - kill: controller
    at: 10s
    for: 20s
  - kill: leader(orders-0)
    at: 10500ms
    for: 25s
  - pause: controller
    at: 50s
    for: 12s
