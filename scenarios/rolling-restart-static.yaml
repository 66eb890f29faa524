name: rolling-restart-static
description: >-
  A consumer group with static members is redeployed. Each member (group.instance.id) returns within
  its session timeout and keeps its partitions without a rebalance (C-52).
timeouts: fast
duration: 40s
topics:
  - { name: orders, partitions: 6 }
producers:
  - rate: 50
consumers:
  - { count: 3, group: billing, static: true, commit: after }
faults:
  - { rolling-restart: "c1, c2, c3", at: 5s, for: 1s, by: 5s }
