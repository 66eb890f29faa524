name: group-at-removed-coordinator
description: A group keeps rebalancing at a coordinator that was reassigned away while it had no ZooKeeper session.
timeouts: fast
kafka: "3.9"
duration: 14s
converge: 30s
cluster:
  zookeeper: 1
  brokers: 3
  config:
    leader.imbalance.check.interval.seconds: 1
    offsets.topic.num.partitions: 1
    offsets.topic.replication.factor: 2
topics:
  - name: orders
    replicas: [ [ 2, 3 ] ]
producers:
  - rate: 2
consumers:
  - { count: 2, group: billing, commit: auto }
faults:
  - { kill: c1, at: 5.5s, for: 100ms }
  - { clog: b1, at: 6s, for: 6s, peers: zk1 }
admin:
  - { at: 1s, reassign: __consumer_offsets-0, to: [ 1, 2 ] }
  - { at: 9s, reassign: __consumer_offsets-0, to: [ 3, 2 ] }
