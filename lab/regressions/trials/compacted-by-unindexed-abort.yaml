name: compacted-by-unindexed-abort
description: A replica misses an abort after a truncation, and its cleaner lets the aborted record supersede a committed one.
timeouts: fast
kafka: "3.9"
phase: 0
duration: 14s
converge: 1m
cluster:
  zookeeper: 1
  config:
    log.cleaner.backoff.ms: 800
    producer.id.expiration.ms: 2000
    producer.id.expiration.check.interval.ms: 500
    transaction.state.log.num.partitions: 1
    feature.truncation: hw
    feature.truncationOnFetch: false
topics:
  - name: orders
    replicas: [[1, 2, 3]]
    config: { min.insync.replicas: 2, cleanup.policy: compact, segment.ms: 5000, min.cleanable.dirty.ratio: 0.01 }
producers:
  # This record rolls the segment, so that the cleaner can start.
  - config: { enable.idempotence: false }
    sends: [{ at: 9s, to: orders-0, key: other }]
transfers: { count: 1, topic: orders, accounts: 2, rate: 3, aborts: 50 }
faults:
  # b3 has the abort marker above its high watermark, and truncates it once the producer has expired.
  - { partition: b3, at: 1500ms, when: b3 reports LogAppended with topic=orders batch.isControl=true, for: 5s }
  - { kill: t1, at: 1500ms, when: b3 reports LogAppended with topic=orders batch.isControl=true }
