name: controller-gives-up-session
description: A controller gives up its session during an election.
timeouts: fast
phase: 0
duration: 11s
converge: 1m
cluster:
  config:
    auto.create.topics.enable: false
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 5
topics:
  - { name: orders, config: { min.insync.replicas: 2, unclean.leader.election.enable: false } }
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { rate: 2 }
consumers:
  - { reassignEvery: 1h, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 5000 } }
faults:
  - { latency: zk2, at: 500ms, for: 7200ms, by: 2ms }
  - { partition: b2, at: 1500ms, for: 3000ms, peers: "zk1, zk2, zk3, b1, b2, b3" }
  - { partition: b1, at: 3500ms, for: 3000ms, peers: "zk1, zk2, zk3, b1, b2, b3" }
  - { pause: zk3, at: 5200ms, for: 1500ms }
checkRecovery: true
