name: clocks
description: >-
  Wall clocks are offset, drift and jump, with no other faults.
timeouts: fast
duration: 30s
cluster:
  controllers: 3
  brokers: 3
topics:
  - name: orders
    partitions: 2
    replicationFactor: 3
    config:
      min.insync.replicas: 2
producers:
  - rate: 40
consumers:
  - count: 1
nemesis:
  kinds: [clock-offset, clock-drift, clock-jump]
  intensity: high
  dataLoss: false
