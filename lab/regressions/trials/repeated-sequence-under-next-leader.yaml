name: repeated-sequence-under-next-leader
description: A leader without producer state stores a retry again. The next leader has copied that batch, and so stores the following one again.
mode: kraft
kafka: 3.9
timeouts: fast
duration: 12s
cluster: { controllers: 1, brokers: 4 }
topics: [{ name: orders, partitions: 1, replicas: [[1, 2]] }]
producers:
  - config: { delivery.timeout.ms: 30000, request.timeout.ms: 2000 }
    sends: [{ at: 500ms, to: orders-0 }, { at: 1100ms, to: orders-0 }, { at: 1200ms, to: orders-0 }]
consumers: [{ count: 1 }]
admin:
  - { at: 1500ms, delete-records: orders-0 }
  - { at: 2500ms, reassign: orders-0, to: [3, 4] }
faults:
  - { delay-messages: p1, type: Produce.response, at: 1s, for: 6s, by: 10s }
  - { stop: b3, at: 7s, for: 3s }
