name: timestamps
description: >-
  CreateTime and LogAppendTime topics handle clock skew differently. A producer whose clock is an
  hour fast is rejected by the first (INVALID_TIMESTAMP, a definite failure) and accepted by the
  second. Each broker applies retention by its own clock (C-45).
timeouts: fast
duration: 30s
cluster:
  config:
    log.initial.task.delay.ms: 500
    log.retention.check.interval.ms: 1000
topics:
  - name: created
    config:
      min.insync.replicas: 2
      message.timestamp.type: CreateTime
      message.timestamp.after.max.ms: 60000
      segment.bytes: 4000
      retention.ms: 15000
  - name: appended
    config:
      min.insync.replicas: 2
      message.timestamp.type: LogAppendTime
      segment.bytes: 4000
      retention.ms: 15000
producers:
  - count: 2
    rate: 20
consumers:
  - count: 1
faults:
  - { clock-offset: p1, at: 8s, for: 10s, by: +1h }
  - { clock-offset: leader(appended-0), at: 12s, for: 6s, by: -30s }
