name: offsets-topic-leaderless
description: >-
  The controller loses the response to a partition's first state. It keeps the partition as new, so a
  reassignment deletes the leader without electing another.
duration: 3s
converge: 6m
cluster:
  brokers: 4
  config:
    eligible.leader.replicas.enable: true
    auto.leader.rebalance.enable: false
    log.flush.interval.messages: 1
    offsets.topic.num.partitions: 5
    offsets.topic.replication.factor: 2
    transaction.state.log.replication.factor: 2
    transaction.state.log.min.isr: 2
topics:
  - name: orders
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
    replicas: [ [ 4, 2, 3 ] ]
  - name: payments
    config:
      min.insync.replicas: 2
    replicas: [ [ 4, 2, 3 ] ]
consumers:
  - group: billing
    assignor: sticky
    processing: 1ms
    config:
      isolation.level: read_uncommitted
  - group: billing
    assignor: sticky
    processing: 1ms
    config:
      isolation.level: read_uncommitted
faults:
  - { kill: zk1, at: 29ms, for: 497ms }
admin:
  - { at: 1026ms, reassign: __consumer_offsets-0, to: [ 2, 3 ] }
