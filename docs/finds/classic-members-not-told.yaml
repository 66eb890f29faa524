# npx --no -- trial run classic-members-not-told --seed 1 --real
name: classic-members-not-told
description: A consumer group that has only classic members left does not reassign the partitions of a member that leaves.
mode: kraft
kafka: "4.4"
timeouts: fast
duration: 9s
converge: 20s
cluster:
  controllers: 1
  config: { offsets.topic.num.partitions: 1, group.consumer.migration.policy: upgrade }
topics: [{ name: orders, partitions: 2, replicationFactor: 3 }]
producers: [{ rate: 4 }]
consumers:
  - { group: audit, protocol: consumer, migrates: true }
  # When c1 returns on the classic protocol, it lacks this assignor and cannot cause a rebalance.
  - { group: audit, protocol: classic, assignor: roundrobin }
faults:
  - { kill: c2, at: 0s, for: 2s }
  - { stop: c1, at: 6s }
