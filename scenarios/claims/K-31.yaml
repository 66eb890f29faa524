name: k-31
description: >-
  The last known leader is elected with a shorter log although unclean election is disabled. No
  replica is eligible at that point (K-31).
timeouts: fast
duration: 20s
cluster:
  controllers: 3
  config:
    eligible.leader.replicas.enable: true
topics:
  - name: orders
    config:
      min.insync.replicas: 1
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: followers(orders-0), at: 5s, for: 7s }
  - { power-off: leader(orders-0), when: isr(orders-0) is 1, after: 50ms, for: 2s, unsynced: lost }
expect:
  outside: [K-31]
