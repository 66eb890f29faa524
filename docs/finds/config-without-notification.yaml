# npx --no -- trial run config-without-notification --seed 1 --real --mode zookeeper
name: config-without-notification
description: A broker stores a topic's new settings and dies before it notifies the others. They keep the old ones.
kafka: 3.9
timeouts: fast
duration: 65s
converge: 20s
cluster: { brokers: 2, zookeeper: 1 }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 1 }]
faults:
  - { disk-stall: zk1, at: 900ms, for: 500ms }
  - { kill: b2, at: 1200ms, for: 3s }
  - { partition: operator, at: 1200ms }
admin: [{ at: 1s, configure: orders, set: { min.insync.replicas: 2 } }]
