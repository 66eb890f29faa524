name: replaced-member-heartbeat
description: A replaced static member has a heartbeat waiting.
timeouts: medium
duration: 8s
converge: 2m
cluster:
  zookeeper: 5
  brokers: 5
  config:
    auto.create.topics.enable: false
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 5
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { rate: 2 }
consumers:
  - count: 2
    reassignEvery: 1h
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
  - count: 2
    group: billing
    static: true
    assignor: cooperative-sticky
    processing: 10ms
    config:
      max.poll.records: 50
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
      heartbeat.interval.ms: 250
      max.poll.interval.ms: 1500
faults:
  - { kill: b2, at: 1600ms, for: 100ms }
  - { kill: c3, at: 4500ms, for: 200ms }
checkRecovery: true
