# npx --no -- trial run creation-overwrites-settings --seed 5 --real --mode zookeeper
name: creation-overwrites-settings
description: A broker creates a topic automatically while the operator creates it. The broker loses the race, but its empty settings replace the operator's.
kafka: 3.9
timeouts: fast
duration: 8s
converge: 20s
cluster: { brokers: 2, zookeeper: 1, config: { auto.create.topics.enable: true } }
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ sends: [{ at: 500ms, to: orders-0 }, { at: 3s, to: orders-0 }] }]
faults:
  - { partition: p1, peers: b2, at: 700ms, for: 4s }
  - { latency: b1, peers: zk1, by: 200ms, at: 2s, for: 5s }
admin:
  - { at: 1s, delete-topic: orders }
  - { at: 3800ms, create-topic: orders, partitions: 1, replicationFactor: 2, config: { min.insync.replicas: 2 } }
