name: drift-outlasts-healing
description: A leader's clock has lost more time than the topic allows for timestamps.
timeouts: fast
duration: 6s
checkRecovery: true
cluster:
  brokers: 3
topics:
  - name: orders
    replicas: [[2, 3, 1]]
    config: { message.timestamp.after.max.ms: 100 }
producers:
  - rate: 5
consumers:
  - {}
faults:
  - { clock-drift: b2, at: 1s, for: 4s, ppm: -50000 }
