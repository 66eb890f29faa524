name: c-35
description: >-
  A graceful shutdown takes a single-replica partition offline until the broker returns (C-35).
timeouts: fast
duration: 30s
topics:
  - name: orders
    replicationFactor: 1
    config:
      min.insync.replicas: 1
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { stop: leader(orders-0), at: 5s, for: 10s }
