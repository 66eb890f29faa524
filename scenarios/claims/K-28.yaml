name: k-28
description: >-
  One of three replicas acknowledges writes alone, because records need no majority (K-28).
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
consumers:
  - count: 1
faults:
  - { kill: followers(orders-0), at: 5s, for: 6s }
