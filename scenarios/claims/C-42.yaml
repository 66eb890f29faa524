# npx --no -- trial run scenarios/claims/C-42.yaml --seed 4
name: c-42
description: >-
  A follower truncates records, and their offsets are reused (C-42).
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
      acks: "1"
consumers:
  - reassignEvery: 5s
faults:
  - { partition: b3, at: 14536704us, for: 3161ms, peers: "zk1, zk2, zk3", direction: out }
