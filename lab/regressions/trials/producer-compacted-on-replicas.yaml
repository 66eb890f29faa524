name: producer-compacted-on-replicas
description: Two replicas compact away a producer's first batch, and both lose its second.
timeouts: fast
duration: 7s
cluster: { zookeeper: 1, brokers: 2, config: { log.segment.bytes: 600, log.cleaner.backoff.ms: 500 } }
topics: [{ name: prices, replicationFactor: 2, config: { cleanup.policy: compact, min.cleanable.dirty.ratio: 0.01 } }]
producers:
  - sends:
      - { at: 300ms, to: prices-0, key: a }
      - { at: 1900ms, to: prices-0, key: b }
      - { at: 6000ms, to: prices-0, key: c }
  - sends:
      - { at: 600ms, to: prices-0, key: a }
      - { at: 800ms, to: prices-0, key: a }
      - { at: 1000ms, to: prices-0, key: a }
      - { at: 1200ms, to: prices-0, key: a }
      - { at: 1400ms, to: prices-0, key: a }
      - { at: 1600ms, to: prices-0, key: a }
      - { at: 1800ms, to: prices-0, key: a }
faults: [{ power-off: brokers, at: 4s, for: 500ms, unsynced: lost }]
