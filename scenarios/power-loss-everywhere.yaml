name: power-loss-everywhere
description: >-
  All brokers lose power at once. Kafka does not sync before acknowledging, so the records were only
  in the page cache (C-11). Replication does not help when all replicas fail together (C-1a).
timeouts: fast
duration: 25s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 25
consumers:
  - count: 1
faults:
  - { power-off: brokers, at: 8s, for: 3s, unsynced: lost }
expect:
  outside: [C-1a]
