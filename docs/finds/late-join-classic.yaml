# npx --no -- trial run docs/finds/late-join-classic.yaml --seed 1
name: late-join-classic
description: >-
  A late copy of a member's JoinGroup request completes the next rebalance of a classic group, while the member
  still reads its partitions.
kafka: 4.4
timeouts: fast
duration: 10s
cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 6 }]
producers: [{ rate: 10, keys: 0 }]
consumers:
  - { group: billing }
  - { group: billing, config: { session.timeout.ms: 20000, heartbeat.interval.ms: 3000 } }
  - { group: billing }
faults:
  - { kill: c2, at: 0s, for: 1500ms }
  - { kill: c3, at: 0s, for: 3s }
  - { duplicate-messages: brokers, peers: c2, type: JoinGroup.request, by: 2100ms, at: 3s, for: 2500ms }
  - { stop: c3, at: 5500ms, for: 4s }
