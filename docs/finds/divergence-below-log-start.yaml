# npx --no -- trial run divergence-below-log-start --seed 1 --real
name: divergence-below-log-start
description: >-
  A deposed leader keeps an uncommitted record, because the new leader has deleted that offset. It leads again, and
  acknowledges the record's retry as a duplicate.
kafka: "4.4"
timeouts: fast
duration: 13s
cluster: { brokers: 3, controllers: 1 }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers:
  - sends: [{ at: 200ms, to: orders-0 }, { at: 1100ms, to: orders-0 }, { at: 1200ms, to: orders-0 }]
  - sends: [{ at: 4200ms, to: orders-0 }, { at: 4500ms, to: orders-0 }, { at: 4800ms, to: orders-0 }]
faults:
  - { partition: b1, peers: servers, at: 1s, for: 5s }
  - { partition: p1, peers: "b2, b3", at: 1s, for: 11s }
admin:
  - { at: 5s, delete-records: orders-0, before: 2 }
  - { at: 10s, elect: preferred }
