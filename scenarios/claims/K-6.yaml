name: k-6
description: >-
  Replacing a controller's disk can lose committed metadata. One controller lags, one is down, and
  the third has an empty disk. The two that are running elect a leader that lacks committed records
  (K-6).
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
admin:
  - { at: 5s, add-partitions: orders, count: 2 }
faults:
  - { partition: ctl3, at: 3s, for: 7s }
  - { kill: ctl1, at: 9800ms, for: 8s }
  - { wipe-disk: ctl2, at: 9900ms, for: 50ms }
expect:
  outside: [K-1]
