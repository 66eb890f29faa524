# npx --no -- trial run scenarios/claims/C-54.yaml --seed 1
name: c-54
description: >-
  A slow member delays a rebalance for longer than the dead member's session timeout (C-54).
timeouts: fast
duration: 45s
topics:
  - { name: orders, partitions: 3 }
producers:
  - { rate: 60 }
consumers:
  - { count: 2, group: billing, commit: after }
  - { count: 1, group: billing, commit: after, processing: 100ms, config: { max.poll.records: 150 } }
faults:
  - { kill: c1, at: 12s, for: 25s }
