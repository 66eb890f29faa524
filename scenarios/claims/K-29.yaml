name: k-29
description: >-
  In KRaft too, the last ISR member can lose power and be reelected with a shorter log (K-29).
timeouts: fast
duration: 20s
cluster:
  controllers: 3
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: followers(orders-0), at: 5s, for: 5s }
  - { power-off: leader(orders-0), when: isr(orders-0) is 1, after: 50ms, for: 6s, unsynced: lost }
expect:
  outside: [C-9]
