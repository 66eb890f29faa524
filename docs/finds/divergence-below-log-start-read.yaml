# npx --no -- trial run docs/finds/divergence-below-log-start-read.yaml --seed 1 --real
name: divergence-below-log-start-read
description: >-
  A deposed leader's uncommitted records end at the new leader's log start offset. It joins the ISR and leads again
  before its first fetch returns, so consumers read those records at offsets that were acknowledged for others.
kafka: "4.4"
timeouts: fast
duration: 16s
cluster:
  brokers: 3
  controllers: 1
  config: { replica.lag.time.max.ms: 11000, replica.socket.timeout.ms: 11000 }
  brokerConfig: { 1: { replica.fetch.wait.max.ms: 10000 } }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers:
  - sends: [{ at: 200ms, to: orders-0 }, { at: 1100ms, to: orders-0 }]
  - sends: [{ at: 4200ms, to: orders-0 }]
faults:
  - { partition: b1, peers: "b2, b3", at: 1s, for: 9s }
  - { kill: b1, at: 1500ms, for: 5s }
  - { kill: p1, at: 1500ms, for: 14s }
admin:
  - { at: 5s, delete-records: orders-0, before: 2 }
  - { at: 15s, elect: preferred }
