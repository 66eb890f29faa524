name: coordinator-failover
description: >-
  A group coordinator dies with offset commits in flight. Another broker loads the generation, the
  members and every acknowledged offset from the log, so no member has to rejoin (C-13, C-51).
timeouts: fast
duration: 40s
topics:
  - { name: orders, partitions: 4 }
producers:
  - rate: 50
consumers:
  - { count: 2, group: billing, commit: after }
faults:
  - { kill: coordinator(billing), at: 10s, for: 5s }
  - { kill: coordinator(billing), at: 25s, for: 5s }
