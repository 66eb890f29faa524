name: clicks-counted
description: >-
  A stream application counts each click once despite a crash. It counts clicks per page in
  ten-second windows. One of its two members dies, and the other restores the counts from the
  changelog (C-60).
timeouts: fast
duration: 30s
cluster: { config: { transaction.state.log.num.partitions: 1, offsets.topic.num.partitions: 1 } }
topics:
  - { name: clicks, partitions: 4 }
  - { name: clicks-per-page, partitions: 2 }
producers:
  - { rate: 40, keys: 8, topics: [clicks] }
streams: { count: 2, from: clicks, to: clicks-per-page, window: 10s }
faults:
  - { kill: s1, at: 8s, for: 10s }
  - { kill: leader(clicks-per-page-0), at: 20s, for: 3s }
