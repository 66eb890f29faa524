name: group-keeps-rebalancing
description: >-
  A cooperative member is expelled but keeps its partitions. A new coordinator knows only another assignor,
  and rejects each of its joins.
timeouts: fast
kafka: "4.4"
duration: 12s
converge: 20s
checkRecovery: true
cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 4 }]
producers: [{ rate: 4 }]
consumers:
  - { group: audit }
  - { group: audit, static: true, assignor: cooperative-sticky }
faults:
  - { partition: c2, at: 3s, for: 6168ms, peers: brokers }
  - { stop: leader(__consumer_offsets-0), at: 7633ms, for: 1s }
owed: { waivers: [], sends: true, rereads: true, outages: true }
