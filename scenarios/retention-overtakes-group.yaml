name: retention-overtakes-group
description: >-
  Retention deletes records before a slow group reads them. With auto.offset.reset=latest, the group
  also skips the records that remain (C-49).
timeouts: fast
duration: 60s
cluster:
  config:
    log.retention.ms: 6000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 500
    log.segment.bytes: 4000
topics:
  - { name: orders, partitions: 2 }
producers:
  - { rate: 60, start: 3s }
consumers:
  - { count: 1, group: billing, commit: after, config: { auto.offset.reset: latest } }
faults:
  - { pause: c1, at: 10s, for: 20s }
