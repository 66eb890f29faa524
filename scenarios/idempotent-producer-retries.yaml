name: idempotent-producer-retries
description: >-
  An idempotent producer retries without creating duplicates. Requests are duplicated, responses are
  lost, connections break and leaders change, yet each record is stored once and in order (C-23,
  C-38, C-39).
timeouts: fast
duration: 25s
topics:
  - name: orders
    partitions: 2
    config: { min.insync.replicas: 2 }
producers:
  - count: 2
    rate: 30
consumers:
  - count: 1
faults:
  - { drop-messages: clients, type: Produce.response, rate: 10%, at: 3s, for: 8s }
  - { duplicate-messages: brokers, type: Produce.request, rate: 30%, by: 200ms, at: 3s, for: 12s }
  - { reset: leader(orders-0), peers: clients, at: 6s }
  - { kill: leader(orders-0), at: 9s, for: 4s }
