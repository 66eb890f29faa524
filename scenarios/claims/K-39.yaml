name: k-39
description: >-
  A reassigned leader deletes its replica before the new leader learns of its election (K-39).
timeouts: fast
duration: 15s
cluster:
  controllers: 3
  brokers: 4
topics:
  - name: orders
    replicas: [[1, 2, 3]]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 5s, reassign: orders-0, to: [4, 2, 3] }
faults:
  - { latency: b4, peers: controllers, at: 1s, by: 20ms }
