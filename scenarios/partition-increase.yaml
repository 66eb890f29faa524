name: partition-increase
description: >-
  Partitions are added to a topic under load. This happens once while a broker is down and once
  while the controller is killed. Existing partitions are unaffected. New ones start empty at epoch
  0 with every live replica in sync [CTL-72]. Keys move, so the group can get them out of order.
timeouts: fast
duration: 45s
cluster:
  brokers: 4
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
    # With Kafka's default, clients notice new partitions only after five minutes.
    config: { metadata.max.age.ms: 5000 }
consumers:
  - group: billing
    config: { metadata.max.age.ms: 2000 }
admin:
  - { at: 10s, add-partitions: orders, count: 4 }
  - { at: 25s, add-partitions: orders, count: 5 }
faults:
  - { kill: b2, at: 5s, for: 15s }
  - { kill: controller, at: 25020ms, for: 10s }
