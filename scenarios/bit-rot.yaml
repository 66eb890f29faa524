name: bit-rot
description: >-
  Followers recover from corrupted batches. Both followers suffer bit rot and crash. Recovery scans
  every segment above the recovery point, truncates at the first bad checksum and deletes the later
  segments. The followers restart outside the ISR and fetch the missing records from the leader
  (C-1).
timeouts: fast
duration: 30s
topics:
  - name: orders
    partitions: 1
    config:
      min.insync.replicas: 2
      segment.bytes: 4000
producers:
  - count: 2
    rate: 30
consumers:
  - count: 1
faults:
  - { bit-rot: followers(orders-0), at: 10s, entries: 3, directory: logs }
  - { kill: followers(orders-0), at: 10500ms, for: 4s }
