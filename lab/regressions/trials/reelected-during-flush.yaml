name: reelected-during-flush
description: While a write waits for its flush, the leader is deposed, truncates the record, leads again and commits another at its offset.
kafka: "4.4"
timeouts: fast
duration: 13s
cluster: { brokers: 3, controllers: 1 }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2, flush.messages: 1 } }]
producers:
  - config: { request.timeout.ms: 20000, delivery.timeout.ms: 30000 }
    sends: [{ at: 200ms, to: orders-0 }, { at: 1100ms, to: orders-0 }]
  - sends: [{ at: 4500ms, to: orders-0 }]
faults:
  - { partition: b1, peers: servers, at: 1s, for: 4s }
  - { slow-disk: b1, at: 1090ms, for: 50ms, by: 10s }
admin:
  - { at: 9s, elect: preferred }
