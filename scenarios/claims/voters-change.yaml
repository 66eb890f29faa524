name: voters-change
description: >-
  Voters are added and removed one at a time while controllers fail.
timeouts: fast
duration: 22s
cluster:
  controllers: 5
  voters: 3
  brokers: 3
  config:
    kraft.version: 1
topics:
  - name: orders
    partitions: 2
    replicationFactor: 3
    config:
      min.insync.replicas: 2
producers:
  - rate: 40
consumers:
  - count: 1
admin:
  - { at: 4s, add-voter: ctl4 }
  - { at: 9s, remove-voter: { pick: [ctl1, ctl2, ctl3] } }
  - { at: 14s, add-voter: ctl5 }
faults:
  - { kill: any(controllers), at: { pick: [3900ms, 4100ms, 9s] }, for: { pick: [500ms, 3s] } }
  - { partition: any(controllers), at: { pick: [9100ms, 14s, 14100ms] }, for: { pick: [1s, 4s] } }
