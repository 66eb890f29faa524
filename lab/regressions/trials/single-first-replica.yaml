name: single-first-replica
description: A topic's first partition has a single replica.
kafka: "4.4"
converge: 6m
cluster:
  zookeeper: 0
  controllers: 5
  config:
    auto.create.topics.enable: false
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 50
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - { rate: 2 }
faults:
  - { stop: b3, at: 53700ms, for: 500ms }
  - { stop: b2, at: 54900ms, for: 500ms }
admin:
  - { at: 13070ms, reassign: orders-0, to: [ 1 ] }
checkRecovery: true
