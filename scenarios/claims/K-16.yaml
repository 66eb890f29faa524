name: k-16
description: >-
  A fenced leader keeps serving clients. It is partitioned from the controllers but not from its
  clients (K-15, K-16).
timeouts: fast
duration: 15s
cluster:
  controllers: 3
topics:
  - name: orders
    config:
      min.insync.replicas: 1
producers:
  - rate: 20
    config: { acks: 1 }
consumers:
  - count: 1
faults:
  - { partition: leader(orders-0), peers: controllers, at: 5s, for: 8s }
