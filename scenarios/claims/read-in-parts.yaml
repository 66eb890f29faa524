name: read-in-parts
description: >-
  Long aborted transactions are read in small fetches. The transactions abort because their
  producers die.
timeouts: fast
duration: 20s
cluster: { config: { transaction.state.log.num.partitions: 1, offsets.topic.num.partitions: 1 } }
topics:
  - { name: orders, partitions: 2, config: { min.insync.replicas: 2 } }
  - { name: invoices, partitions: 1, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 40, topics: [orders] }
streams: { count: 2, from: orders, to: invoices, config: { commit.interval.ms: 1000, producer.batch.size: 200 } }
consumers:
  - { topics: [invoices], config: { isolation.level: read_committed, max.partition.fetch.bytes: 500 } }
faults:
  - { kill: s1, at: 5s, for: 2s }
  - { kill: s2, at: 9s, for: 2s }
  - { kill: s1, at: 13s, for: 2s }
