# npx --no -- trial run scenarios/claims/C-2.yaml --seed 1
name: c-2
description: >-
  A leader that is alone in the ISR acknowledges a record and loses power (C-2).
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
