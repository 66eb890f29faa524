# npx --no -- trial run scenarios/claims/C-21.yaml --seed 4
name: c-21
description: >-
  A new leader starts with a lower high watermark than its predecessor (C-21).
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
