name: follower-wipe-fast-restart
description: >-
  A follower restarts with an empty disk and stays in the ISR. It returns before its session
  expires, so it is in the ISR without any data until it has fetched the leader's log again (C-32,
  C-1d).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 30
consumers:
  - count: 1
faults:
  - { wipe-disk: any(followers(orders-0)), at: 6s, for: 20ms }
  - { wipe-disk: any(followers(orders-0)), at: 16s, for: 4s }
