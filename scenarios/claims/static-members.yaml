name: static-members
description: >-
  Static members restart one at a time, each within its session timeout. There are no other faults.
timeouts: fast
duration: 30s
topics:
  - { name: orders, partitions: 6 }
producers:
  - rate: 40
consumers:
  - { count: 3, group: billing, static: true, commit: after }
faults:
  - { rolling-restart: "c1, c2, c3", at: 6s, for: 1s, by: 3s }
  - { kill: "c1, c3", at: 20s, for: 2s }
