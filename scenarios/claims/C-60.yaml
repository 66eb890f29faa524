name: c-60
description: >-
  Without transactions, a member's crash makes it invoice orders twice (C-60).
timeouts: fast
duration: 15s
cluster: { config: { offsets.topic.num.partitions: 1 } }
topics:
  - { name: orders, partitions: 2, config: { min.insync.replicas: 2 } }
  - { name: invoices, partitions: 2, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 40, topics: [orders] }
streams: { count: 2, from: orders, to: invoices, config: { processing.guarantee: at_least_once, commit.interval.ms: 2000 } }
faults:
  - { kill: s1, at: 7s, for: 2s }
