# npx --no -- trial run scenarios/claims/C-30.yaml --seed 1
name: c-30
description: >-
  A broker keeps running after its session expires (C-30).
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
  - { partition: zk1, at: 13160ms, for: 938ms, peers: zk3, direction: in }
  - { partition: b1, at: 13850698us, for: 560ms }
