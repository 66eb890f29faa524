# npx --no -- trial run scenarios/claims/C-1a.yaml --seed 1
name: c-1a
description: >-
  All ISR members lose power together (C-1a).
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
