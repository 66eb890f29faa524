# npx --no -- trial run member-id-not-stored --seed 1 --real
name: member-id-not-stored
description: >-
  A static member gets a new member ID during a rebalance, and the coordinator crashes before it has stored
  the assignment. The next coordinator fences the member.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 10s
cluster:
  controllers: 1
  config: { offsets.topic.num.partitions: 1 }
topics:
  - { name: orders, partitions: 2 }
producers:
  - rate: 5
consumers:
  - { group: billing, static: true, config: { session.timeout.ms: 10000 } }
  - { group: billing }
faults:
  - { kill: c1, at: 3s, for: 1s }
  - { stop: c2, at: 3200ms }
  - { drop-messages: brokers, type: SyncGroup.request, at: 3500ms, for: 1500ms }
  - { kill: coordinator(billing), at: 5s }
