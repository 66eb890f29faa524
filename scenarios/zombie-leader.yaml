name: zombie-leader
description: >-
  An isolated leader keeps serving clients as a zombie. It is partitioned from ZooKeeper and the
  other brokers, and a new leader is elected. The zombie accepts writes that it can never commit and
  serves stale reads (C-19, C-20, C-30).
timeouts: fast
duration: 25s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - count: 2
    rate: 20
consumers:
  - count: 1
faults:
  - partition: leader(orders-0)
    peers: zookeeper, brokers
    at: 5s
    for: 8s
