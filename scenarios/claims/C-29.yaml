name: c-29
description: >-
  An unreachable leader keeps its leadership. It is partitioned from brokers and clients, but not
  from ZooKeeper, for ten session timeouts (C-29).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { partition: leader(orders-0), peers: "brokers, clients", at: 5s, for: 15s }
