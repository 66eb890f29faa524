name: rolling-upgrade
description: >-
  A cluster is upgraded to AlterPartition one broker at a time. Before 2.7, leaders wrote the ISR to
  ZooKeeper directly. Both mechanisms coexist for a while, under load and with a flapping follower.
  Conditional writes keep them from overwriting each other (KIP-497).
timeouts: fast
duration: 70s
cluster:
  config:
    feature.alterPartition: false
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
admin:
  - { at: 1s, reconfigure: b1, set: { feature.alterPartition: true } }
  - { at: 1s, reconfigure: b2, set: { feature.alterPartition: true } }
  - { at: 1s, reconfigure: b3, set: { feature.alterPartition: true } }
faults:
  - { stop: b1, at: 5s, for: 4s }
  - { pause: b3, at: 14s, for: 5s }
  - { stop: b2, at: 25s, for: 4s }
  - { pause: b1, at: 34s, for: 5s }
  - { stop: b3, at: 45s, for: 4s }
