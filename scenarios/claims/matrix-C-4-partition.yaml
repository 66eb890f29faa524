# npx --no -- trial run scenarios/claims/matrix-C-4-partition.yaml --seed 1
name: matrix-c-4-partition
description: >-
  A network partition loses an acknowledged record (C-4). Shrunk from acks=1, rf=3, min=3, clean
  elections.
timeouts: fast
duration: 4s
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
      - { at: 2s, to: orders-0 }
  - sends:
      - { at: 3s, to: orders-0 }
faults:
  - { partition: b1, at: 0ms, for: 2s, peers: zk1, direction: out }
expect:
  outside:
    - C-4
