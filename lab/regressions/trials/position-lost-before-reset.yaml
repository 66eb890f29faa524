name: position-lost-before-reset
description: After healing, a consumer that resets by duration finds its position deleted, and no record recent enough for a new one.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 8s
cluster: { controllers: 1, brokers: 3 }
topics: [{ name: orders, partitions: 1 }]
producers: [{ sends: [{ at: 500ms, to: orders-0 }, { at: 3s, to: orders-0 }, { at: 4500ms, to: orders-0 }] }]
consumers: [{ pollTimeout: 10ms, config: { auto.offset.reset: "by_duration:PT2S" } }]
admin: [{ at: 4s, delete-records: orders-0 }]
faults: [{ kill: c1, at: 1ms, for: 600ms }, { partition: c1, at: 2s, for: 6s }]
