name: c-14
description: >-
  A write that failed can still be committed. The leader is partitioned from its followers and
  appends a record that it cannot commit, so the producer gives up. The record is committed once the
  network heals (C-14).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
    config:
      acks: all
      request.timeout.ms: 500
      delivery.timeout.ms: 1500
      linger.ms: 0
consumers:
  - count: 1
faults:
  - { partition: leader(orders-0), peers: brokers, at: 5s, for: 2500ms }
