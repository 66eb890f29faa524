# npx --no -- trial run scenarios/claims/C-48.yaml --seed 1
name: c-48
description: >-
  A paused member resumes processing records that now belong to another member (C-48).
timeouts: fast
duration: 30s
topics:
  - { name: orders, partitions: 2 }
producers:
  - { rate: 50 }
consumers:
  - { count: 2, group: billing, commit: after, processing: 40ms }
faults:
  - { pause: c1, at: 10s, for: 10s }
