name: k-24
description: >-
  A single-replica partition goes offline as soon as its broker starts a graceful shutdown (K-24).
timeouts: fast
duration: 15s
cluster:
  controllers: 3
topics:
  - name: orders
    replicationFactor: 1
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { stop: leader(orders-0), at: 5s, for: 5s }
