# npx --no -- trial run assignors-forgotten --seed 1
name: assignors-forgotten
description: A new coordinator knows only the group's current assignor, and rejects a member that shares another one.
mode: kraft
kafka: "4.4"
timeouts: fast
duration: 7s
converge: 20s
cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 2, replicationFactor: 3 }]
producers: [{ rate: 4 }]
consumers:
  # The default is range and cooperative-sticky.
  - { group: audit }
  - { group: audit, assignor: cooperative-sticky }
faults:
  - { kill: c2, at: 0s, for: 6s }
  - { stop: leader(__consumer_offsets-0), at: 3s, for: 1s }
