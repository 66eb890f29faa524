name: compacted-fetch-not-padded
description: A consumer on a slow network reads a compacted segment that ends with an empty batch.
timeouts: fast
duration: 10s
capacity: { brokers: { out: 100000 } }
cluster:
  config: { log.cleaner.backoff.ms: 300, log.initial.task.delay.ms: 300 }
topics:
  - name: orders
    config: { segment.bytes: 600, cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01 }
producers:
  - { rate: 20, keys: 10 }
consumers:
  - group: billing
faults:
  - { kill: c1, at: 1s, for: 7s }
