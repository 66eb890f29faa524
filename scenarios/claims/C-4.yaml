# npx --no -- trial run scenarios/claims/C-4.yaml --seed 20
name: c-4
description: >-
  A record acknowledged with acks=1 is lost despite min.insync.replicas=2 (C-4).
timeouts: fast
phase: 0.64
duration: 3s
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
      - { at: 1.4s, to: orders-0 }
      - { at: 2750ms, to: orders-0 }
      - { at: 2950ms, to: orders-0 }
faults:
  - { pause: b1, at: 0ms, for: 1s }
expect:
  outside:
    - C-4
