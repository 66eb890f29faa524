name: acks-1-loss
description: >-
  A leader failure loses records acknowledged with acks=1. The leader is partitioned from its
  followers, keeps acknowledging, and then dies. The new leader lacks those records (C-4). Kafka
  does not guarantee them, so the loss is reported as expected.
timeouts: fast
duration: 30s
topics:
  - name: orders
    partitions: 1
    config:
      min.insync.replicas: 2
producers:
  - rate: 50
    config:
      acks: 1
consumers:
  - count: 1
faults:
  - partition: leader(orders-0)
    peers: brokers
    at: 8s
    for: 1s
  - kill: leader(orders-0)
    at: 8900ms
    for: 12s
expect:
  outside: [C-4]
