# npx --no -- trial run late-join-unsynced --seed 1 --real
name: late-join-unsynced
description: >-
  A new classic member of a consumer group waits for a partition, and a copy of its JoinGroup request arrives late.
  The coordinator assigns the partition, and moves before it notices that no SyncGroup request follows.
kafka: 4.4
timeouts: fast
duration: 12s
converge: 30s
cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1, group.consumer.assignment.interval.ms: 0 } }
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 2 }]
consumers:
  - { group: billing, protocol: consumer }
  - { group: billing, config: { session.timeout.ms: 20000, heartbeat.interval.ms: 8000, max.poll.interval.ms: 20000 } }
faults:
  - { kill: c2, at: 0s, for: 3s }
  - { duplicate-messages: brokers, type: JoinGroup.request, by: 4s, at: 2900ms, for: 1s }
  - { stop: coordinator(billing), at: 8s, for: 1s }
