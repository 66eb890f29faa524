name: k-8
description: >-
  The active controller is killed. The others start an election once their fetches time out (K-8).
timeouts: fast
duration: 15s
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
  - { kill: controller-leader, at: 5s, for: 6s }
