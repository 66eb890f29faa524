# npx --no -- trial run docs/finds/recreated-after-downgrade.yaml --seed 1 --real
name: recreated-after-downgrade
description: A group that is downgraded without a rebalance has no member that watches for a recreated topic.
mode: kraft
kafka: "4.4"
timeouts: fast
duration: 7s
converge: 20s
cluster: { controllers: 1, config: { auto.create.topics.enable: false } }
topics: [{ name: orders }, { name: payments }]
producers: [{ rate: 4, topics: [orders], config: { metadata.max.age.ms: 1000 } }]
consumers:
  - { group: audit, protocol: consumer, static: true, migrates: true, config: { metadata.max.age.ms: 1000 } }
# The member returns on the classic protocol.
faults: [{ stop: c1, at: 3s, for: 100ms }]
admin: [{ delete-topic: payments, at: 1500ms }, { create-topic: payments, at: 5s }]
