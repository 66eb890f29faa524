name: zombie-controller
description: >-
  A paused controller resumes as a zombie while a leader dies. The controller epoch fences both its
  ZooKeeper writes and its requests to brokers (C-25).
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
  - { pause: controller, at: 4s, for: 5s }
  - { kill: leader(orders-0), at: 8900ms, for: 4s }
  - { pause: controller, at: 16s, for: 4s }
  - { kill: leader(orders-1), when: controller changes, at: 16s, for: 4s }
