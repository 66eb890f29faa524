name: recovery-point-in-gap
description: >-
  A follower truncates its log to an offset whose preceding records it has compacted away, and restarts with
  a shorter log. It fetches those offsets again, and its next restart applies the old recovery point to them.
timeouts: fast
duration: 16s
converge: 10s
cluster:
  controllers: 1
  brokers: 2
  config: { log.cleaner.backoff.ms: 500, log.flush.offset.checkpoint.interval.ms: 60000, log.initial.task.delay.ms: 5000 }
topics:
  - name: orders
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
      cleanup.policy: compact
      segment.ms: 2000
      min.cleanable.dirty.ratio: 0.01
    replicas: [[1, 2]]
producers:
  - sends:
      - { at: 100ms, to: orders-0, key: a }
      - { at: 200ms, to: orders-0, key: a }
      - { at: 1500ms, to: orders-0, key: a }
      - { at: 3s, to: orders-0, key: b }
faults:
  - { stop: b2, at: 500ms, for: 6s }
  - { stop: b1, at: 5500ms, for: 4s }
  - { kill: b1, at: 12s, for: 100ms }
  - { kill: b1, at: 15s, for: 100ms }
