name: reset-after-start-went-back
description: >-
  A consumer's position is deleted. Before its reset completes, a crash brings the deleted records back, so
  it continues at an earlier offset. Real Kafka 4.4 does the same.
kafka: "4.4"
timeouts: fast
duration: 9s
cluster: { controllers: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 10 }]
consumers: [{}]
admin:
  - { at: 3s, delete-records: orders-0 }
faults:
  - { pause: c1, at: 1s, for: 2500ms }
  - { delay-messages: b1, type: ListOffsets.request, by: 2s, at: 3s, for: 900ms }
  - { kill: b1, at: 4s, for: 500ms }
