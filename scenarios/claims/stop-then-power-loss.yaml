name: stop-then-power-loss
description: >-
  All brokers shut down gracefully in turn, and then all machines lose power (C-12).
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
  - { stop: b1, at: 5s, for: 15s }
  - { stop: b2, at: 7s, for: 13s }
  - { stop: b3, at: 9s, for: 11s }
  - { power-off: brokers, at: 14s, for: 3s }
