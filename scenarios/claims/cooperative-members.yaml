name: cooperative-members
description: >-
  Cooperative members restart gracefully. Partitions that do not move are consumed without
  interruption.
timeouts: fast
duration: 30s
topics:
  - { name: orders, partitions: 6 }
producers:
  - rate: 40
consumers:
  - { count: 3, group: billing, assignor: cooperative-sticky, commit: after }
faults:
  - { rolling-restart: "c1, c2, c3", at: 6s, for: 2s, by: 5s }
