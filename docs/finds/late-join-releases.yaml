# npx --no -- trial run late-join-releases --seed 1
name: late-join-releases
description: >-
  A copy of a classic member's first JoinGroup request reaches a consumer group late. The coordinator concludes
  that the member owns nothing, and gives one of its partitions to another member.
kafka: 4.4
timeouts: fast
duration: 16s
cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1, group.consumer.assignment.interval.ms: 0 } }
topics: [{ name: orders, partitions: 2 }, { name: payments }]
producers: [{ rate: 10, keys: 0, topics: [orders] }]
consumers:
  - { group: billing, protocol: consumer, topics: [payments] }
  - { group: billing, topics: [orders], config: { session.timeout.ms: 20000, heartbeat.interval.ms: 8000 } }
  - { group: billing, protocol: consumer, topics: [orders] }
faults:
  - { kill: c2, at: 0s, for: 3s }
  - { kill: c3, at: 0s, for: 5s }
  - { duplicate-messages: brokers, type: JoinGroup.request, by: 3s, at: 2900ms, for: 1s }
