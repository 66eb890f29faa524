# npx --no -- trial run scenarios/claims/C-51.yaml --seed 2
name: c-51
description: >-
  An offset commit that got no response takes effect under the next coordinator (C-51).
timeouts: fast
duration: 30s
topics:
  - { name: orders, partitions: 4 }
producers:
  - { rate: 400 }
consumers:
  - { count: 2, group: billing, commit: after }
faults:
  - { kill: "coordinator(billing), c1", at: 8s, for: 3s }
  - { kill: "coordinator(billing), c2", at: 16s, for: 3s }
  - { kill: "coordinator(billing), c1", at: 24s, for: 3s }
