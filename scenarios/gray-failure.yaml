name: gray-failure
description: >-
  A slow leader keeps its leadership. Its disk and CPU are slow but its session stays alive, so
  every client waits for it (C-29). A slow follower, by contrast, is removed from the ISR (C-31).
timeouts: fast
duration: 30s
topics:
  - name: orders
    partitions: 2
    config: { min.insync.replicas: 2, flush.messages: 1 }
producers:
  - rate: 30
consumers:
  - count: 1
faults:
  - { slow-disk: leader(orders-0), at: 4s, for: 8s, by: 400ms }
  - { disk-stall: any(followers(orders-1)), at: 14s, for: 6s }
  - { slow: leader(orders-1), at: 16s, for: 5s, by: 3ms }
  - { bandwidth: any(followers(orders-0)), at: 18s, for: 6s, bytesPerSecond: 2000 }
