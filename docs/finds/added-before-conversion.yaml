# npx --no -- trial run added-before-conversion --seed 1 --real
name: added-before-conversion
description: >-
  A topic grows just before a static member converts its group to the consumer protocol. The new partition is
  never assigned.
kafka: 4.4
timeouts: fast
duration: 10s
converge: 15s
cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 2 }]
consumers:
  - { group: billing, static: true, protocol: consumer, migrates: true }
faults:
  # The member returns on the classic protocol, and then on the consumer protocol.
  - { stop: c1, at: 3s, for: 200ms }
  - { stop: c1, at: 6s, for: 1500ms }
admin: [{ at: 6800ms, add-partitions: orders, count: 3 }]
