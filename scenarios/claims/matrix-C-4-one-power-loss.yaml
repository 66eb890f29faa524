# npx --no -- trial run scenarios/claims/matrix-C-4-one-power-loss.yaml --seed 2
name: matrix-c-4-one-power-loss
description: >-
  A single power loss loses an acknowledged record (C-4). Shrunk from acks=1, rf=3, min=3, clean
  elections.
timeouts: fast
duration: 2s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    replicationFactor: 2
    replicas: [ [ 1, 2 ] ]
producers:
  - config:
      acks: "1"
    sends:
      - { at: 100ms, to: orders-0 }
      - { at: 105ms, to: orders-0 }
      - { at: 125ms, to: orders-0 }
faults:
  - { latency: "b1, b2", at: 0ms, peers: "b1, b2", by: 20ms }
  - { power-off: b1, at: 110ms, for: 520ms }
expect:
  outside:
    - C-4
