# npx --no -- trial run acknowledged-after-truncation --seed 1 --real
name: acknowledged-after-truncation
description: >-
  A produce request writes to two partitions, and the flush of one stalls. Meanwhile the broker is deposed for the other,
  truncates the write, and is reelected. It then acknowledges the write.
kafka: "4.4"
timeouts: fast
duration: 13s
cluster: { brokers: 3, controllers: 1, config: { replica.lag.time.max.ms: 10000 } }
topics:
  - { name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }
  - { name: journal, replicas: [[1]], config: { min.insync.replicas: 1, flush.messages: 1 } }
producers:
  - config: { request.timeout.ms: 20000, delivery.timeout.ms: 30000, linger.ms: 20 }
    sends: [{ at: 200ms, to: orders-0 }, { at: 200ms, to: journal-0 }, { at: 1100ms, to: orders-0 }, { at: 1100ms, to: journal-0 }]
  - sends: [{ at: 4500ms, to: orders-0 }]
faults:
  - { partition: b1, peers: "b2, b3", at: 1s, for: 4s }
  - { slow-disk: b1, at: 1090ms, for: 80ms, by: 10s }
admin:
  - { at: 1500ms, reassign: orders-0, to: [2, 1, 3] }
  - { at: 2s, elect: preferred }
  - { at: 8s, reassign: orders-0, to: [1, 2, 3] }
  - { at: 9s, elect: preferred }
