name: proposal-of-deposed-leader
description: >-
  A deposed leader proposes an ISR while its successor's proposal is in flight. The successor's proposal completes a
  reassignment, and one record adds the target to the ISR and elects it.
kafka: "4.4"
timeouts: fast
duration: 10s
cluster: { brokers: 3, controllers: 1, config: { replica.lag.time.max.ms: 4000 } }
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 5 }]
faults:
  - { partition: b1, peers: servers, at: 1s, for: 8s }
  - { delay-messages: servers, type: AlterPartition.request, at: 3s, for: 5s, by: 3s }
admin: [{ at: 4s, reassign: orders-0, to: [3] }]
