name: at-most-once
description: >-
  Committing before processing skips records after a crash. No record is processed twice, but some
  are never processed (C-50).
timeouts: fast
duration: 40s
topics:
  - { name: orders, partitions: 2 }
producers:
  - rate: 50
consumers:
  - { count: 2, group: billing, commit: before, processing: 45ms }
faults:
  - { kill: c1, at: 10s, for: 5s }
  - { kill: c2, at: 22s, for: 5s }
