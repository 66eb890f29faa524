# npx --no -- trial run scenarios/claims/C-20.yaml --seed 4
name: c-20
description: >-
  A deposed leader serves a consumer (C-20).
timeouts: fast
phase: 0.98
duration: 30s
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - count: 2
    rate: 20
    config:
      acks: all
consumers:
  - reassignEvery: 5s
faults:
  - { pause: b3, at: 3569ms, for: 1773ms }
