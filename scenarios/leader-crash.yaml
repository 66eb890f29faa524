name: leader-crash
description: >-
  A partition leader is killed under load and restarts later. With acks=all and
  min.insync.replicas=2, every acknowledged record survives the election and the truncation of the
  old leader's log (C-1). The idempotent producer's retries create no duplicates (C-38).
duration: 60s
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
faults:
  - kill: leader(orders-0)
    at: 10s
    for: 30s
