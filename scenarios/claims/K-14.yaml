name: k-14
description: >-
  Writes continue without a controller quorum. However, a partition whose leader dies in the
  meantime stays leaderless (K-14).
timeouts: fast
duration: 25s
cluster:
  controllers: 3
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: majority(controllers), at: 5s, for: 12s }
  - { kill: leader(orders-0), at: 9s, for: 11s }
