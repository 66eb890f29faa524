name: controlled-shutdown
description: >-
  A leader hands over its partitions during a controlled shutdown. The controller elects another ISR
  member and removes the old leader from the ISR, so no timeout is needed. A single-replica
  partition cannot move and stays offline until its broker returns (C-35). If no other replica can
  take over, the broker retries and then shuts down anyway (CTL-95).
timeouts: fast
duration: 55s
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
  - name: alone
    partitions: 3
    replicationFactor: 1
  - name: pair
    partitions: 1
    replicationFactor: 2
    replicas: [[1, 2]]
producers:
  - rate: 40
consumers:
  - count: 1
faults:
  - { stop: leader(orders-0), at: 10s, for: 12s }
  - { kill: followers(pair-0), at: 28s, for: 16s }
  - { stop: leader(pair-0), at: 34s, for: 12s }
