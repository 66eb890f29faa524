# npx --no -- trial run docs/finds/zookeeper-open-log-deleted-records.yaml --seed 1 --real --mode zookeeper --zookeeper 3.9.3
name: zookeeper-open-log-deleted-records
description: ZooKeeper forgets that a broker has left the ISR, so Kafka elects it and loses acknowledged records.
kafka: 3.9
timeouts: fast
duration: 16s
converge: 20s
cluster: { brokers: 3, zookeeper: 3 }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 3, config: { acks: all } }]
admin: [{ at: 1s, create-topic: other, replicationFactor: 3 }]
faults:
  - { kill: zk1, at: 500ms, for: 1ms }
  - { disk-full: zk1, at: 900ms, for: 500ms }
  - { kill: zk2, at: 2s, for: 6100ms }
  - { kill: b2, at: 3s, for: 8s }
  # The other servers go down, and those that have the new ISR come back last.
  - { kill: zk1, at: 8s, for: 100ms }
  - { kill: "zk3, b1, b3", at: 8s, for: 7s }
