# npx --no -- trial run removed-leader-serves --seed 1 --real --mode zookeeper
name: removed-leader-serves
description: A leader loses its session and is reassigned away. It returns, still leads, and keeps its consumer waiting.
kafka: 3.9
timeouts: fast
duration: 6s
cluster: { brokers: 3, zookeeper: 1 }
topics: [{ name: orders, replicationFactor: 2, replicas: [[1, 2]] }]
producers: [{ rate: 5 }]
consumers: [{ config: { metadata.max.age.ms: 40000 } }]
faults: [{ session-expiry: b1, at: 500ms, for: 5s }]
admin: [{ at: 3s, reassign: orders-0, to: [2, 3] }]
owed: {}
