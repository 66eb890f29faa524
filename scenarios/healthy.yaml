name: healthy
description: >-
  A baseline with no faults. Every record is acknowledged and read once, in order.
duration: 10s
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
