# npx --no -- trial run scenarios/claims/matrix-C-2-power-loss.yaml --seed 1
name: matrix-c-2-power-loss
description: >-
  Power loss loses an acknowledged record (C-2). Shrunk from acks=all, rf=1, min=1, clean elections.
timeouts: fast
duration: 5s
cluster:
  zookeeper: 1
  brokers: 1
topics:
  - name: orders
    replicationFactor: 1
    replicas: [ [ 1 ] ]
producers:
  - sends:
      - { at: 0ms, to: orders-0 }
faults:
  - { power-off: b1, at: 1s, for: 1s }
expect:
  outside:
    - C-2
