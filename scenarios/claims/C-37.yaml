name: c-37
description: >-
  Lost responses cause duplicates without idempotence. The producer retries records that the leader
  has already stored (C-37).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
    config:
      enable.idempotence: false
consumers:
  - count: 1
faults:
  - { partition: leader(orders-0), peers: clients, direction: out, at: 5s, for: 6s }
