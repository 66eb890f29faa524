name: exactly-once
description: >-
  Exactly-once processing survives a crash and a zombie. Two members count clicks. One dies, and the
  other is paused until the group evicts it. Some clicks are processed twice, but each is counted
  once (C-58, C-60).
timeouts: fast
duration: 40s
topics:
  - { name: clicks, partitions: 4 }
  - { name: clicks-per-page, partitions: 2 }
producers:
  - { rate: 40, keys: 8, topics: [clicks] }
streams: { count: 2, from: clicks, to: clicks-per-page, window: 10s, config: { commit.interval.ms: 1000 } }
faults:
  - { kill: s1, at: 8.5s, for: 6s }
  - { pause: s2, at: 20.5s, for: 12s }
