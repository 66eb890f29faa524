# npx --no -- trial run added-unnoticed --seed 1 --real
name: added-unnoticed
description: >-
  A partition is added while the static leader of a group restarts. The leader returns without a rebalance,
  and nobody reads the new partition.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 8s
converge: 10s
cluster:
  controllers: 1
  config: { offsets.topic.num.partitions: 1 }
topics:
  - name: orders
producers:
  - { rate: 10, config: { metadata.max.age.ms: 1000 } }
consumers:
  - { group: billing, static: true, config: { session.timeout.ms: 10000, metadata.max.age.ms: 1000 } }
admin:
  - { at: 3500ms, add-partitions: orders, count: 2 }
faults:
  - { kill: c1, at: 3s, for: 2s }
