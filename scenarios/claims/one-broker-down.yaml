name: one-broker-down
description: >-
  Brokers are killed one at a time, and all writes succeed. Each broker is back in sync before the
  next is killed.
timeouts: fast
duration: 45s
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: any(brokers), at: 5s, for: 6s }
  - { kill: any(brokers), at: 25s, for: 6s }
