# npx --no -- trial run scenarios/claims/matrix-C-5-partition.yaml --seed 1
name: matrix-c-5-partition
description: >-
  A network partition loses a sent record (C-5). Shrunk from acks=0, rf=3, min=3, clean elections.
timeouts: fast
duration: 3s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    replicationFactor: 2
    replicas: [ [ 1, 2 ] ]
producers:
  - {}
  - config:
      acks: "0"
    sends:
      - { at: 100ms, to: orders-0 }
faults:
  - { partition: b1, at: 100ms, for: 1.8s }
expect:
  outside:
    - C-5
