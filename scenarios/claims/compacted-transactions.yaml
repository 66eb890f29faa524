name: compacted-transactions
description: >-
  Transfers run against a compacted topic. Transaction markers are removed soon after their records.
timeouts: fast
duration: 15s
cluster:
  config:
    transaction.state.log.num.partitions: 1
    log.cleaner.backoff.ms: 1000
    log.segment.bytes: 2000
    log.initial.task.delay.ms: 500
topics:
  - name: accounts
    partitions: 1
    config: { min.insync.replicas: 2, cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01, delete.retention.ms: 1000 }
transfers: { count: 2, rate: 20, aborts: 40 }
consumers:
  - { config: { isolation.level: read_committed } }
