name: min-isr-one
description: >-
  With the default min.insync.replicas=1, acks=all can mean a single copy. The ISR shrinks to the
  leader, which then loses its disk and the acknowledged records (C-2, C-10).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config: { min.insync.replicas: 1 }
producers:
  - rate: 30
consumers:
  - count: 1
faults:
  - { kill: followers(orders-0), at: 4s, for: 9s }
  - { wipe-disk: leader(orders-0), at: 10s, for: 10s }
expect:
  outside: [C-2]
