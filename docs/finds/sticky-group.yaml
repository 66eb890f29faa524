# npx --no -- trial run sticky-group --seed 1
name: sticky-group
description: >-
  A topic is recreated with fewer partitions while a group consumes both it and another topic. The sticky
  assignor then throws on every rebalance.
kafka: 4.4
timeouts: fast
duration: 8s
converge: 5s
cluster: { config: { auto.create.topics.enable: false, offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 6 }, { name: payments, partitions: 2 }]
producers: [{ rate: 5, topics: [payments] }]
consumers:
  - group: billing
    commit: after
    config: { partition.assignment.strategy: sticky, default.api.timeout.ms: 500, metadata.max.age.ms: 500 }
admin:
  - { at: 3s, delete-topic: orders }
  - { at: 3100ms, create-topic: orders, partitions: 1, replicationFactor: 3 }
faults:
  - { pause: c1, at: 2900ms, for: 500ms }
