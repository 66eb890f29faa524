# npx --no -- trial run scenarios/claims/matrix-C-5-one-power-loss.yaml --seed 2
name: matrix-c-5-one-power-loss
description: >-
  A single power loss loses a sent record (C-5). Shrunk from acks=0, rf=3, min=3, clean elections.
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
      acks: "0"
    sends:
      - { at: 100ms, to: orders-0 }
      - { at: 110ms, to: orders-0 }
faults:
  - { power-off: b1, at: 110ms, for: 500ms }
expect:
  outside:
    - C-5
