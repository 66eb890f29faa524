# npx --no -- trial run notification-skipped --seed 1 --real --mode zookeeper
name: notification-skipped
description: A broker's session expires while it reads a topic's new settings. It never reads them again.
kafka: 3.9
timeouts: fast
duration: 7s
converge: 10s
cluster: { brokers: 2, zookeeper: 1 }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 1 }]
faults:
  - { latency: b1, peers: zookeeper, by: 100ms, at: 900ms, for: 1s }
  # Broker 1 has read the notification, but not the settings.
  - { partition: b1, peers: zookeeper, at: 1570ms, for: 3s }
admin: [{ at: 1s, configure: orders, set: { min.insync.replicas: 2 } }]
