name: three-guarantees
description: >-
  Safe settings keep Kafka's three guarantees under random faults. Servers crash, pause and are
  partitioned on a lossy network. Offsets stay immutable, order holds per key, and acks=all loses no write.
timeouts: fast
scaleTcp: true
duration: 16s
topics:
  - { name: orders, partitions: 2, config: { min.insync.replicas: 2 } }
producers:
  - { count: 2, rate: 5, config: { acks: all } }
consumers:
  - count: 1
# The new topic is a write to ZooKeeper or the KRaft quorum, whose leader the other servers can no longer hear.
# If that leader committed alone, its successor would undo the commit.
admin:
  - { at: 350ms, create-topic: invoices }
faults:
  - { partition: zk-leader, peers: zookeeper, direction: out, at: 300ms, for: 2s }
nemesis:
  dense: true
  dataLoss: false
