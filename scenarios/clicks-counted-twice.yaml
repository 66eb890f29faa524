name: clicks-counted-twice
description: >-
  At-least-once stream processing counts clicks twice. This is the Kafka Streams default. A member
  dies after sending its results but before committing its offsets. The next member restores the
  counts and processes the same clicks again (C-60).
timeouts: fast
duration: 30s
topics:
  - { name: clicks, partitions: 4 }
  - { name: clicks-per-page, partitions: 2 }
producers:
  - { rate: 40, keys: 8, topics: [clicks] }
streams:
  count: 2
  from: clicks
  to: clicks-per-page
  window: 10s
  config: { processing.guarantee: at_least_once, commit.interval.ms: 5000 }
faults:
  - { kill: s1, at: 8s, for: 10s }
