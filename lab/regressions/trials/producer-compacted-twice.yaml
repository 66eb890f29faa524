name: producer-compacted-twice
description: Compaction removes two batches of a producer, and a power loss two more.
kafka: "4.4"
timeouts: fast
duration: 7s
cluster: { controllers: 1, brokers: 1, config: { log.segment.bytes: 600, log.cleaner.backoff.ms: 500 } }
topics: [{ name: prices, replicationFactor: 1, config: { cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01 } }]
producers:
  - sends:
      - { at: 200ms, to: prices-0, key: a }
      - { at: 500ms, to: prices-0, key: a }
      - { at: 1700ms, to: prices-0, key: b }
      - { at: 1800ms, to: prices-0, key: b }
      - { at: 6000ms, to: prices-0, key: c }
  - sends:
      - { at: 600ms, to: prices-0, key: a }
      - { at: 800ms, to: prices-0, key: a }
      - { at: 1000ms, to: prices-0, key: a }
      - { at: 1200ms, to: prices-0, key: a }
      - { at: 1400ms, to: prices-0, key: a }
      - { at: 1600ms, to: prices-0, key: a }
faults: [{ power-off: brokers, at: 4s, for: 500ms, unsynced: lost }]
