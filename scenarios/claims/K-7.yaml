name: k-7
description: >-
  One broken link between two controllers causes repeated elections. All three controllers are alive
  (K-7).
timeouts: fast
duration: 28s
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
  - { partition: controller-leader, peers: "any(except(controllers, controller-leader))", at: 5s, for: 20s }
