# npx --no -- trial run scenarios/claims/C-18.yaml --seed 1
name: c-18
description: >-
  Two replicas lead in turns, so a follower must truncate below the offset that its leader returns (C-18).
timeouts: fast
duration: 28s
cluster:
  zookeeper: 1
topics:
  - name: orders
    config:
      unclean.leader.election.enable: true
      min.insync.replicas: 1
    replicas: [ [ 2, 3 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
      - { at: 5s, to: orders-0 }
      - { at: 13s, to: orders-0 }
      - { at: 13.1s, to: orders-0 }
      - { at: 21s, to: orders-0 }
faults:
  - { stop: b3, at: 1s, for: 8s }
  - { stop: b2, at: 7s, for: 10s }
  - { stop: b3, at: 15s, for: 9s }
expect:
  outside:
    - C-8
