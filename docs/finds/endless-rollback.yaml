# npx --no -- trial run endless-rollback --seed 1 --real
name: endless-rollback
description: >-
  An operator rolls a reassignment back by naming the original replicas, before the new replica has caught
  up. The reassignment never completes.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 6s
converge: 15s
cluster:
  controllers: 1
  brokers: 3
topics:
  - { name: orders, replicationFactor: 2, replicas: [[1, 2]] }
producers:
  - rate: 5
admin:
  - { at: 2s, reassign: orders-0, to: [1, 3] }
  - { at: 3s, reassign: orders-0, to: [1, 2] }
faults:
  - { partition: b3, peers: b1, at: 1s, for: 4s }
