# npx --no -- trial run scenarios/claims/C-52.yaml --seed 1
name: c-52
description: >-
  A static member is down for longer than its session timeout (C-52).
timeouts: fast
duration: 30s
topics:
  - { name: orders, partitions: 4 }
producers:
  - { rate: 20 }
consumers:
  - { count: 2, group: billing, static: true, commit: after }
faults:
  - { kill: c1, at: 8s, for: 15s }
