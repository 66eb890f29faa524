name: c-27
description: >-
  Writes continue while all ZooKeeper servers are down for many session timeouts (C-27).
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
  - { kill: zookeeper, at: 5s, for: 15s }
