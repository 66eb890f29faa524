name: zk-leader-loss
description: >-
  The ZooKeeper leader is partitioned with a minority, and later killed. The majority elects a new
  leader, and the minority steps down. Sessions survive if clients reconnect in time, and
  replication continues throughout (C-27, C-61).
duration: 90s
cluster:
  zookeeper: 5
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
faults:
  # The leader and one follower on one side, three followers on the other.
  - partition: zk-leader, any(zk-followers)
    peers: zookeeper
    at: 10s
    for: 30s
  - kill: zk-leader
    at: 55s
    for: 15s
