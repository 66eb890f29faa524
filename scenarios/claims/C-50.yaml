# npx --no -- trial run scenarios/claims/C-50.yaml --seed 1
name: c-50
description: >-
  A member commits and then dies, so its records are never processed (C-50).
timeouts: fast
duration: 25s
topics:
  - { name: orders, partitions: 1 }
producers:
  - { rate: 50 }
consumers:
  - { count: 1, group: billing, commit: before, processing: 45ms }
faults:
  - { kill: c1, at: 10s, for: 3s }
