# npx --no -- trial run epoch-start-compacted --seed 1 --real
name: epoch-start-compacted
description: >-
  A replica copies a log in which compaction has removed the first record of a leader epoch. As leader, it lets
  a diverged follower keep an uncommitted record at that offset.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 16s
cluster:
  controllers: 1
  config: { log.cleaner.backoff.ms: 200 }
topics:
  - name: orders
    replicas: [[2, 1, 3]]
    config: { cleanup.policy: compact, segment.ms: 100, min.cleanable.dirty.ratio: 0.01 }
producers:
  # Only broker 2 gets the second record.
  - sends:
      - { at: 100ms, to: orders-0, key: a }
      - { at: 2100ms, to: orders-0, key: a }
  - sends:
      - { at: 5s, to: orders-0, key: b }
      - { at: 5500ms, to: orders-0, key: b }
      - { at: 6s, to: orders-0, key: c }
      - { at: 6500ms, to: orders-0, key: d }
faults:
  - { stop: b3, at: 1s, for: 8s }
  - { partition: b2, peers: b1, at: 2s, for: 3s }
  - { kill: p1, at: 2300ms }
  - { kill: b2, at: 2400ms, for: 11s }
  - { stop: b1, at: 12s }
