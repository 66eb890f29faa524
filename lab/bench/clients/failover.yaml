name: failover
description: The leader is cut off from its followers, and dies with records that only it has.
kafka: 4.4
timeouts: fast
duration: 8s
topics:
  - { name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }
producers:
  - { rate: 10, config: { enable.idempotence: true } }
faults:
  - { partition: b1, peers: "b2, b3", at: 3s, for: 3s }
  - { kill: b1, at: 4s, for: 3s }
