# npx --no -- trial run scenarios/claims/C-1d.yaml --seed 3
name: c-1d
description: >-
  A broker loses data and registers again before any controller notices (C-1d).
timeouts: fast
duration: 6s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    replicationFactor: 2
    replicas: [ [ 1, 2 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
faults:
  - { power-off: b1, at: 1.5s, for: 1.5s }
  - { power-off: b2, at: 2s, for: 1.5s }
expect:
  outside:
    - C-1d
