# npx --no -- trial run scenarios/claims/C-46.yaml --seed 26
name: c-46
description: >-
  A consumer keeps reading after the log was replaced (C-46).
timeouts: fast
phase: 0
duration: 14s
topics:
  - name: orders
    replicas: [ [ 2, 3 ] ]
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
producers:
  - rate: 20
    config:
      acks: all
consumers:
  - reassignEvery: 5s
faults:
  - { partition: b3, at: 1s, for: 6s, peers: b2 }
  - { kill: b2, at: 6900ms, for: 5s }
expect:
  outside:
    - C-46
