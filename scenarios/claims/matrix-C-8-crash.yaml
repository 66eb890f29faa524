# npx --no -- trial run scenarios/claims/matrix-C-8-crash.yaml --seed 10
name: matrix-c-8-crash
description: >-
  Crashes lose an acknowledged record (C-8). Shrunk from acks=all, rf=3, min=2, unclean elections.
timeouts: fast
duration: 6s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    replicationFactor: 2
    config:
      unclean.leader.election.enable: true
    replicas: [ [ 2, 1 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
      - { at: 500ms, to: orders-0 }
faults:
  - { fast-restart: b1, at: 300ms, for: 100ms }
  - { fast-restart: b2, at: 2s, for: 1s }
expect:
  outside:
    - C-8
