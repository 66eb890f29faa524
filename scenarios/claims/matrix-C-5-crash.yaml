# npx --no -- trial run scenarios/claims/matrix-C-5-crash.yaml --seed 2
name: matrix-c-5-crash
description: >-
  A crash loses a sent record (C-5). Shrunk from acks=0, rf=3, min=3, clean elections.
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
      acks: "0"
    sends:
      - { at: 1s, to: orders-0 }
faults:
  - { kill: b2, at: 1s, for: 1s }
expect:
  outside:
    - C-5
