name: short-leader-crash
description: A leader is killed under a producer and a group, on as few JVMs as possible.
timeouts: fast
duration: 4s
converge: 20s
cluster:
  brokers: 2
  zookeeper: 1
  config: { offsets.topic.num.partitions: 1, offsets.topic.replication.factor: 2 }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 4, config: { acks: all, enable.idempotence: true } }]
consumers: [{ group: billing }]
faults:
  - { kill: leader(orders-0), at: 1s, for: 2500ms }
