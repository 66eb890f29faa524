name: hw-lag-consumer
description: >-
  A new leader's high watermark is lower than what consumers have read. The old leader dies before
  its followers learn of the latest commit. Consumers wait and then continue, without duplicates or
  gaps (C-7, C-21).
timeouts: fast
duration: 25s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 3
consumers:
  - count: 2
faults:
  - { kill: leader(orders-0), when: high-watermark(orders-0) reaches 10, for: 4s }
  - { kill: leader(orders-0), when: high-watermark(orders-0) reaches 30, for: 4s }
