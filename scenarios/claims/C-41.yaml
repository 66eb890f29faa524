# npx --no -- trial run scenarios/claims/C-41.yaml --seed 1
name: c-41
description: >-
  Adding partitions makes a key's records arrive out of order (C-41).
timeouts: fast
duration: 20s
topics:
  - { name: orders, partitions: 2 }
producers:
  - { rate: 100, keys: 3, config: { metadata.max.age.ms: 1000 } }
consumers:
  - { count: 2, group: billing, commit: after, processing: 18ms }
admin:
  - { at: 8s, add-partitions: orders, count: 3 }
