# npx --no -- trial run docs/finds/divergence-below-log-start-stall.yaml --seed 1 --real
name: divergence-below-log-start-stall
description: The new leader's log starts inside a batch, which a deposed leader cannot append to its uncommitted record.
converge: 20s
kafka: "4.4"
timeouts: fast
duration: 10s
cluster: { brokers: 3, controllers: 1 }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers:
  - sends: [{ at: 200ms, to: orders-0 }, { at: 1100ms, to: orders-0 }, { at: 1200ms, to: orders-0 }]
  - sends: [{ at: 3500ms, to: orders-0 }, { at: 3600ms, to: orders-0 }, { at: 3700ms, to: orders-0 }]
faults:
  - { partition: b1, peers: servers, at: 1s, for: 5s }
  - { partition: p1, peers: "b2, b3", at: 1s, for: 8s }
  - { partition: p2, peers: b1, at: 0s, for: 6s }
admin:
  - { at: 5s, delete-records: orders-0, before: 2 }
