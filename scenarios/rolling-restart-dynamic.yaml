name: rolling-restart-dynamic
description: >-
  A consumer group with dynamic members is redeployed. Each member leaves and rejoins in turn, which
  causes two rebalances that stop the whole group.
timeouts: fast
duration: 40s
topics:
  - { name: orders, partitions: 6 }
producers:
  - rate: 50
consumers:
  - { count: 3, group: billing, commit: after }
faults:
  - { rolling-restart: "c1, c2, c3", at: 5s, for: 1s, by: 5s }
