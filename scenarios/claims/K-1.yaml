name: k-1
description: >-
  The only controller loses power right after responding, and loses committed metadata (K-1).
timeouts: fast
duration: 15s
cluster:
  controllers: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 5s, add-partitions: orders, count: 2 }
faults:
  - { slow-disk: ctl1, at: 4s, for: 2s, by: 100ms }
  - { power-off: ctl1, at: 5060ms, for: 2s, unsynced: lost }
expect:
  outside: [K-1]
