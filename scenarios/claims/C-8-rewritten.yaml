# npx --no -- trial run scenarios/claims/C-8-rewritten.yaml --seed 1
name: c-8-rewritten
description: >-
  After an unclean election, an offset that was already read holds a different record (C-8).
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
    replicas: [ [ 1, 2 ] ]
producers:
  - sends:
      - { at: 3.6s, to: orders-0 }
  - sends:
      - { at: 3.6s, to: orders-0 }
faults:
  - { fast-restart: b1, at: 0ms, for: 1.5s }
  - { kill: zk1, at: 0ms, for: 1s }
  - { kill: b2, at: 3.7s, for: 700ms }
expect:
  outside:
    - C-8
