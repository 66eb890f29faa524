name: replicas-move
description: >-
  Replicas are reassigned under load while a broker or controller fails.
timeouts: fast
duration: 30s
cluster:
  controllers: 3
  brokers: 4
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
admin:
  - { at: 5s, reassign: orders-0, to: [4, 2, 3] }
  - { at: 15s, reassign: orders-0, to: [1, 2, 3] }
faults:
  - { kill: any, at: { pick: [5100ms, 5500ms, 15200ms] }, for: { pick: [1s, 4s] } }
