name: reset-finds-no-recent-record
description: A group that resets by duration starts after the last record has grown too old, and never gets a position.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 50s
converge: 20s
cluster: { controllers: 1, brokers: 3 }
topics: [{ name: orders, partitions: 1 }]
producers: [{ sends: [{ at: 500ms, to: orders-0 }] }]
consumers: [{ group: billing, config: { auto.offset.reset: "by_duration:PT2S" } }]
faults: [{ kill: c1, at: 1ms, for: 4s }]
owed: { waivers: [] }
