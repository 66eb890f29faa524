name: k-17
description: >-
  A controller failover delays fencing a dead broker. The new controller starts a fresh session for
  every broker (K-17).
timeouts: fast
duration: 18s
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
  - { kill: leader(orders-0), at: 5s, for: 9s }
  - { kill: controller-leader, at: 5s, for: 9s }
