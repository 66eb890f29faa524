name: rolling-bounce
description: >-
  All brokers restart gracefully, one at a time, under load. Each hands its leaderships to in-sync
  replicas first. No acknowledged record is lost, and partitions return to their preferred leaders
  (C-34, C-35).
timeouts: fast
duration: 50s
cluster:
  config:
    leader.imbalance.check.interval.seconds: 5
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
faults:
  - { stop: b1, at: 5s, for: 4s }
  - { stop: b2, at: 18s, for: 4s }
  - { stop: b3, at: 31s, for: 4s }
