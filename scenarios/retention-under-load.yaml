name: retention-under-load
description: >-
  Retention deletes small segments under load. Each replica advances its log start offset by its own
  clock. A follower that was down for longer than the retention period restarts its log at the
  leader's log start offset (C-45, C-42). A consumer that was paused that long resumes there too.
timeouts: fast
duration: 40s
cluster:
  config:
    log.initial.task.delay.ms: 500
    log.retention.check.interval.ms: 1000
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      segment.bytes: 4000
      retention.ms: 6000
producers:
  - count: 2
    rate: 40
consumers:
  - count: 1
faults:
  - kill: any(followers(orders-0))
    at: 8s
    for: 15s
  - { pause: c1, at: 25s, for: 10s }
