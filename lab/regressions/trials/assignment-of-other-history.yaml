name: assignment-restored
description: >-
  Two unclean elections leave the group with the first of two histories, in which a member has other
  partitions in the same member epoch. Its heartbeats are accepted, and it never hears of them.
kafka: "4.4"
timeouts: fast
duration: 30s
converge: 30s
cluster:
  controllers: 1
  brokers: 2
  config:
    offsets.topic.num.partitions: 1
    offsets.topic.replication.factor: 2
    unclean.leader.election.enable: true
    unclean.leader.election.interval.ms: 500
topics: [{ name: orders, partitions: 3, replicationFactor: 2, config: { min.insync.replicas: 1 } }]
producers: [{ rate: 20 }]
consumers: [{ count: 2, group: billing, protocol: consumer }]
faults:
  - { stop: b2, at: 4s, for: 8s }
  - { stop: c2, at: 5s, for: 3s }
  - { stop: b1, at: 11500ms, for: 12s }
  - { stop: b2, at: 23s, for: 6s }
