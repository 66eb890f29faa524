# npx --no -- trial run scenarios/claims/C-28.yaml --seed 1
name: c-28
description: >-
  The leader epoch increases without a leader change (C-28).
timeouts: fast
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
  - { kill: b3, at: 11957142us, for: 1829ms }
