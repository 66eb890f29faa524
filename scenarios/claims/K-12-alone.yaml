name: k-12-alone
description: >-
  Removing one of two voters can leave the quorum leaderless. The leader removes itself while
  partitioned from the other voter. Both are alive, but neither can be elected (K-12).
timeouts: fast
duration: 14s
cluster:
  controllers: 2
  config:
    kraft.version: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 5s, remove-voter: ctl2 }
faults:
  - { partition: ctl1, peers: ctl2, at: 4950ms, for: 5s }
  - { kill: leader(orders-0), at: 11s, for: 2s }
expect:
  outside: [K-12]
