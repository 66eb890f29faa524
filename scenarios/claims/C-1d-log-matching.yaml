# npx --no -- trial run scenarios/claims/C-1d-log-matching.yaml --seed 1
name: c-1d-log-matching
description: >-
  A leader continues in its old epoch with a shorter log (C-1d).
timeouts: fast
duration: 6s
cluster:
  zookeeper: 1
  brokers: 1
topics:
  - name: orders
    replicationFactor: 1
    replicas: [ [ 1 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
  - sends:
      - { at: 104ms, to: orders-0 }
faults:
  - { power-off: b1, at: 130ms, for: 370ms }
expect:
  outside:
    - C-1d
