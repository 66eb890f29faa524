name: streams
description: >-
  A transactional application writes exactly one invoice per order. Its two members commit offsets
  and invoices in one transaction. A member dies, and then a broker (C-60).
timeouts: fast
duration: 25s
cluster: { config: { transaction.state.log.num.partitions: 1, offsets.topic.num.partitions: 1 } }
topics:
  - { name: orders, partitions: 4 }
  - { name: invoices, partitions: 2 }
producers:
  - { rate: 40, topics: [orders] }
streams: { count: 2, from: orders, to: invoices }
faults:
  - { kill: s1, at: 6s, for: 4s }
  - { kill: leader(invoices-0), at: 14s, for: 3s }
