name: rebalance-storm
description: >-
  Group members keep crashing and restarting. Every rebalance stops the whole group, because the
  eager protocol revokes all partitions first. No acknowledged record is skipped (C-49).
timeouts: fast
duration: 60s
topics:
  - { name: orders, partitions: 6 }
producers:
  - rate: 40
consumers:
  - { count: 4, group: billing, commit: after, processing: 1ms }
faults:
  - { kill: c1, at: 5s, for: 6s }
  - { kill: c2, at: 12s, for: 1s }
  - { kill: "c1, c3", at: 20s, for: 5s }
  - { rolling-restart: "c1, c2, c3, c4", at: 30s, for: 500ms, by: 3s }
