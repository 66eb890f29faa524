# npx --no -- trial run scenarios/claims/matrix-C-4-power-loss.yaml --seed 2
name: matrix-c-4-power-loss
description: >-
  Power loss loses an acknowledged record (C-4). Shrunk from acks=1, rf=3, min=3, clean elections.
timeouts: fast
phase: 0
duration: 4s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    replicationFactor: 2
    replicas: [ [ 2, 1 ] ]
producers:
  - config:
      acks: "1"
    sends:
      - { at: 1610ms, to: orders-0 }
      - { at: 1660ms, to: orders-0 }
faults:
  - { power-off: b1, at: 100ms, for: 500ms }
  - { power-off: b2, at: 1640ms, for: 520ms }
expect:
  outside:
    - C-4
