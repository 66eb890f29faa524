# npx --no -- trial run scenarios/claims/C-21-follower.yaml --seed 7
name: c-21-follower
description: A follower's high watermark moves backward (C-21).
timeouts: fast
phase: 0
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
  - { partition: b3, at: 16499ms, for: 383ms, peers: "b1, b2, b3" }
  - { kill: b1, at: 17754926us, for: 1965ms }
  - { kill: b2, at: 19087206us, for: 1293ms }
