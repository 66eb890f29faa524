# npx --no -- trial run scenarios/claims/matrix-C-1a-power-loss.yaml --seed 1
name: matrix-c-1a-power-loss
description: >-
  Power loss loses an acknowledged record (C-1a). Shrunk from acks=all, rf=3, min=3, clean
  elections.
timeouts: fast
duration: 5s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    replicationFactor: 2
    replicas: [ [ 2, 1 ] ]
producers:
  - sends:
      - { at: 0ms, to: orders-0 }
faults:
  - { power-off: b1, at: 1s, for: 1s }
  - { power-off: b2, at: 1s, for: 1s }
expect:
  outside:
    - C-1a
