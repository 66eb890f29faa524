name: offsets-expired
description: >-
  A stopped group's offsets expire. It is down for longer than offsets.retention.minutes, so with
  auto.offset.reset=latest it skips everything written in the meantime (C-49).
timeouts: fast
duration: 150s
cluster:
  config: { offsets.retention.minutes: 1, offsets.retention.check.interval.ms: 5000 }
topics:
  - { name: orders, partitions: 2 }
producers:
  - { rate: 10, start: 3s }
consumers:
  - { count: 2, group: billing, config: { auto.offset.reset: latest } }
faults:
  - { stop: "c1, c2", at: 20s, for: 90s }
