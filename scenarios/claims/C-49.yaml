# npx --no -- trial run scenarios/claims/C-49.yaml --seed 1
name: c-49
description: >-
  A stopped group's offsets expire, and auto.offset.reset=latest skips the backlog (C-49).
timeouts: fast
duration: 110s
cluster:
  config: { offsets.retention.minutes: 1, offsets.retention.check.interval.ms: 5000 }
topics:
  - { name: orders, partitions: 1 }
producers:
  - { rate: 5 }
consumers:
  - { count: 1, group: billing, commit: after, config: { auto.offset.reset: latest } }
faults:
  - { stop: c1, at: 10s, for: 80s }
