# npx --no -- trial run downgrade-rebalance-lost --seed 1 --real
name: downgrade-rebalance-lost
description: The coordinator moves between a group's downgrade and its rebalance, and the new one loads the group as stable.
mode: kraft
kafka: "4.4"
timeouts: fast
duration: 12s
converge: 20s
cluster:
  controllers: 1
  config: { offsets.topic.num.partitions: 1, group.consumer.migration.policy: downgrade }
topics: [{ name: orders, partitions: 2, replicationFactor: 3 }]
producers: [{ rate: 4 }]
consumers:
  - { group: audit, protocol: consumer }
  - { group: audit, protocol: classic, config: { heartbeat.interval.ms: 3000, session.timeout.ms: 10000 } }
faults:
  - { kill: c2, at: 0s, for: 2s }
  - { stop: c1, at: 8s }
  - { stop: leader(__consumer_offsets-0), at: 8200ms, for: 1s }
