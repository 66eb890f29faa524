name: k-37
description: >-
  A follower's death shrinks the ISR without changing the leader epoch (K-37).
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
  - { kill: in-sync-followers(orders-0), at: 5s, for: 4s }
