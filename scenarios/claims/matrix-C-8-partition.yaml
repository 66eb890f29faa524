# npx --no -- trial run scenarios/claims/matrix-C-8-partition.yaml --seed 10
name: matrix-c-8-partition
description: >-
  Network partitions lose an acknowledged record (C-8). Shrunk from acks=all, rf=2, min=1, unclean
  elections.
timeouts: fast
phase: 0
duration: 5s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    partitions: 2
    replicationFactor: 2
    config:
      unclean.leader.election.enable: true
    replicas: [ [ 1, 2 ], [ 2, 1 ] ]
producers:
  - sends:
      - { at: 0ms, to: orders-0 }
      - { at: 300ms, to: orders-1 }
faults:
  - { partition: b1, at: 300ms, for: 1.4s }
  - { partition: b2, at: 1.4s, for: 1.2s }
expect:
  outside:
    - C-8
