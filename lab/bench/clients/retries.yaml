name: retries
description: The followers pause, so the leader appends records that time out and are sent again.
kafka: 4.4
duration: 8s
topics:
  - { name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }
producers:
  - { rate: 5, config: { enable.idempotence: true, request.timeout.ms: 1000 } }
faults:
  - { pause: "b2, b3", at: 3s, for: 3s }
