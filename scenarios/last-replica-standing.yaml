name: last-replica-standing
description: >-
  The last ISR member loses power and is reelected with a shorter log. The other replicas still have
  the missing records, but truncate them (C-9).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 30
consumers:
  - count: 1
faults:
  - { kill: followers(orders-0), at: 6s, for: 9s }
  - { power-off: leader(orders-0), when: isr(orders-0) is 1, after: 50ms, for: 12s, unsynced: lost }
expect:
  outside: [C-9]
