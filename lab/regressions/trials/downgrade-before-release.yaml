name: downgrade-before-release
description: A downgrade stores a partition as a classic member's, which was still waiting for it, and the coordinator moves before the rebalance.
kafka: "4.4"
timeouts: fast
duration: 12s
converge: 20s
cluster:
  controllers: 1
  config:
    offsets.topic.num.partitions: 1
    group.consumer.migration.policy: downgrade
    group.consumer.heartbeat.interval.ms: 8000
    group.consumer.session.timeout.ms: 20000
    group.consumer.assignment.interval.ms: 0
topics: [{ name: orders, partitions: 2, replicationFactor: 3 }]
producers: [{ rate: 4 }]
consumers:
  - { group: audit, protocol: consumer }
  - { group: audit, protocol: classic, config: { heartbeat.interval.ms: 4000, session.timeout.ms: 15000, max.poll.interval.ms: 20000 } }
faults:
  - { kill: c2, at: 0s, for: 3s }
  - { stop: c1, at: 4s }
  - { stop: leader(__consumer_offsets-0), at: 4200ms, for: 1s }
