# npx --no -- trial run scenarios/claims/matrix-C-8-pause.yaml --seed 2
name: matrix-c-8-pause
description: >-
  Pauses lose an acknowledged record (C-8). Shrunk from acks=all, rf=3, min=2, unclean elections.
timeouts: fast
phase: 0
duration: 9s
cluster:
  zookeeper: 1
topics:
  - name: orders
    partitions: 2
    replicationFactor: 2
    config:
      unclean.leader.election.enable: true
    replicas: [ [ 2, 3 ], [ 3, 1 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
      - { at: 4810ms, to: orders-1 }
      - { at: 4860ms, to: orders-1 }
faults:
  - { pause: b3, at: 0ms, for: 1s }
  - { pause: b1, at: 1.7s, for: 5.5s }
  - { pause: b3, at: 6140ms, for: 1410ms }
expect:
  outside:
    - C-8
