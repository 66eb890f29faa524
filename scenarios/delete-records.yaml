name: delete-records
description: >-
  An operator deletes a partition's oldest records, twice. The leader's log start offset moves
  immediately, and the call returns once all live replicas have followed. A returning follower that
  is below the new log start offset restarts its log there. Offsets continue unchanged (C-47, C-42).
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
admin:
  - { at: 5s, delete-records: orders-0, before: 50 }
  - { at: 14s, delete-records: orders-0 }
faults:
  - { kill: any(followers(orders-0)), at: 8s, for: 10s }
