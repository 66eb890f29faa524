# npx --no -- trial run assignment-unheard --seed 2
name: assignment-unheard
description: >-
  A new member waits for a partition, and one of its heartbeats arrives late, over a broken connection. The
  coordinator sends the partition in response to that heartbeat, and never again.
kafka: 4.4
duration: 30s
converge: 30s
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 2 }]
consumers: [{ count: 2, group: billing, protocol: consumer }]
faults:
  - { kill: c2, at: 0s, for: 8s }
  - { pause: c1, at: 7500ms, for: 11700ms }
  - { reorder-messages: brokers, peers: c2, type: ConsumerGroupHeartbeat.request, times: 1, by: 4s, at: 16s, for: 4s }
