name: c-10
description: >-
  With two of three brokers down, acks=all writes are rejected. The topic has min.insync.replicas=2
  (C-10).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: followers(orders-0), at: 5s, for: 10s }
