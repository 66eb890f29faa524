name: c-33
description: >-
  A follower rejoins the ISR before it reaches the leader's log end. Under load, reaching the high
  watermark is enough (C-33).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
  - rate: 400
    count: 3
consumers:
  - count: 1
faults:
  - { kill: any(followers(orders-0)), at: 5s, for: 5s }
