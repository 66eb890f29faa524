name: k-25
description: >-
  Leadership returns to the preferred replica regardless of the imbalance threshold. Only one of
  three partitions is led by its second replica (K-25).
timeouts: fast
duration: 15s
cluster:
  controllers: 3
  config:
    leader.imbalance.per.broker.percentage: 90
    leader.imbalance.check.interval.seconds: 3
topics:
  - name: orders
    replicas: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 5s, reassign: orders-0, to: [2, 1, 3] }
