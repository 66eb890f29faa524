name: consumer-truncation
description: >-
  Consumers detect log truncation after an unclean election. They use the leader epoch of their last
  record to find where the logs diverge, and resume from there (C-8, C-46).
timeouts: fast
duration: 40s
topics:
  - name: orders
    config: { min.insync.replicas: 1, unclean.leader.election.enable: true }
producers:
  - rate: 30
consumers:
  - count: 2
faults:
  - { kill: followers(orders-0), at: 5s, for: 9s }
  - { kill: leader(orders-0), at: 13s, for: 12s }
expect:
  outside: [C-8]
