name: unclean-election-on-request
description: >-
  An operator forces an unclean election. The last ISR member is down and its followers are out of
  sync, so the partition is offline. The topic's settings do not allow unclean election, but an
  explicit request does. Records that only the old leader had are lost when it returns (C-8).
timeouts: fast
duration: 45s
topics:
  - name: orders
    partitions: 1
    replicas: [[1, 2, 3]]
    config:
      min.insync.replicas: 1
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
admin:
  - { at: 22s, elect: unclean }
faults:
  - { kill: b2, at: 5s, for: 12s }
  - { kill: b3, at: 5s, for: 12s }
  - { kill: b1, at: 14s, for: 20s }
