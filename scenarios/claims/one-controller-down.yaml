name: one-controller-down
description: >-
  Controllers fail one at a time, including the active one. Each is killed, powered off or
  partitioned, and recovers before the next fails.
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
faults:
  - { kill: any(controllers), at: 5s, for: { pick: [500ms, 3s] } }
  - { power-off: any(controllers), at: 13s, for: { pick: [500ms, 3s] } }
  - { partition: any(controllers), at: 21s, for: { pick: [1s, 4s] } }
  # Give the controllers a decision to make during the outage.
  - { kill: any(brokers), at: { pick: [6s, 14s, 22s] }, for: 4s }
