name: c-36
description: >-
  A producer sends to the old leader first after an election (C-36).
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
  - { pause: leader(orders-0), at: 5s, for: 6s }
