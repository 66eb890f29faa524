name: slow-processing
description: >-
  A slow consumer exceeds max.poll.interval.ms. It leaves the group, the next member receives the
  same batch and is just as slow, and the batch is processed over and over (C-48, C-49).
timeouts: fast
duration: 60s
topics:
  - { name: orders, partitions: 2 }
producers:
  - rate: 80
consumers:
  - count: 2
    group: billing
    commit: after
    processing: 40ms
    config: { max.poll.interval.ms: 5000, max.poll.records: 200 }
