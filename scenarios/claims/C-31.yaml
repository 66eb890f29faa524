name: c-31
description: >-
  A partitioned follower leaves the ISR. This takes between 1.0 and 1.5 times
  replica.lag.time.max.ms (C-31).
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
  - { partition: any(followers(orders-0)), peers: leader(orders-0), at: 5s, for: 20s }
