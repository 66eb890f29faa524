# npx --no -- trial run scenarios/claims/C-8.yaml --seed 2
name: c-8
description: >-
  An out-of-sync replica is elected, and the records it lacks are lost (C-8).
timeouts: fast
phase: 0.64
duration: 7s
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
      - { at: 100ms, to: orders-0 }
faults:
  - { kill: b1, at: 180ms, for: 1685ms }
  - { kill: zk1, at: 1880ms, for: 400ms }
  - { session-expiry: b2, at: 3s, for: 1s }
expect:
  outside:
    - C-8
