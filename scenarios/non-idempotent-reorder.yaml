name: non-idempotent-reorder
description: >-
  Retries without idempotence reorder and duplicate records. With five requests in flight, a lost
  request is retried after later ones, and a lost response leaves a second copy. Kafka guarantees
  neither order nor uniqueness here (C-24, C-37).
timeouts: fast
duration: 20s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 60
    keys: 2
    config: { enable.idempotence: false, batch.size: 1 }
consumers:
  - count: 1
faults:
  - { drop-messages: leader(orders-0), type: Produce.request, rate: 5%, at: 3s, for: 10s }
  - { drop-messages: clients, type: Produce.response, rate: 3%, at: 3s, for: 10s }
expect:
  outside: [C-24]
