# npx --no -- trial run scenarios/claims/C-49-retention.yaml --seed 1
name: c-49-retention
description: >-
  Retention deletes records before a group reads them (C-49).
timeouts: fast
duration: 40s
cluster:
  config:
    log.retention.ms: 6000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 500
    log.segment.bytes: 4000
topics:
  - { name: orders, partitions: 1 }
producers:
  - { rate: 50 }
consumers:
  - { count: 1, group: billing, commit: after }
faults:
  - { pause: c1, at: 8s, for: 20s }
