# npx --no -- trial run added-after-downgrade --seed 1 --real
name: added-after-downgrade
description: A group that is downgraded without a rebalance has no member that watches for new partitions.
mode: kraft
kafka: "4.4"
timeouts: fast
duration: 7s
converge: 20s
cluster: { controllers: 1, brokers: 3 }
topics: [{ name: orders, partitions: 2, replicationFactor: 3 }]
producers: [{ rate: 4, config: { metadata.max.age.ms: 1000 } }]
consumers:
  - { group: audit, protocol: consumer, static: true, migrates: true, config: { metadata.max.age.ms: 1000 } }
# The member returns on the classic protocol.
faults: [{ stop: c1, at: 3s, for: 100ms }]
admin: [{ add-partitions: orders, count: 3, at: 5s }]
