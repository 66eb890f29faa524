name: rolling-restart-cooperative
description: >-
  A consumer group with cooperative rebalancing is redeployed. Members keep consuming the partitions
  that they retain. A partition that moves is unassigned for one generation (C-53).
timeouts: fast
duration: 40s
topics:
  - { name: orders, partitions: 6 }
producers:
  - rate: 50
consumers:
  - { count: 3, group: billing, assignor: cooperative-sticky, commit: after }
faults:
  - { rolling-restart: "c1, c2, c3", at: 5s, for: 1s, by: 5s }
