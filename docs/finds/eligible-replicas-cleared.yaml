# npx --no -- trial run eligible-replicas-cleared --seed 1 --real
name: eligible-replicas-cleared
description: >-
  An operator lowers min.insync.replicas while both replicas of a partition are down. They return with all
  of their records, but neither is elected.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 12s
converge: 15s
cluster:
  controllers: 1
topics:
  - { name: orders, replicationFactor: 2, replicas: [[1, 2]], config: { min.insync.replicas: 2 } }
producers:
  - rate: 5
admin:
  - { at: 8s, configure: orders, set: { min.insync.replicas: 1 } }
faults:
  - { stop: b2, at: 2s, for: 8s }
  - { stop: b1, at: 4s, for: 6s }
