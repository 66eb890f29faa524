name: zombie-leader-acks-1
description: >-
  A zombie leader acknowledges acks=1 writes that are then lost. It truncates them when it
  reconnects and becomes a follower (C-4, C-19).
timeouts: fast
duration: 25s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - count: 2
    rate: 20
    config: { acks: 1 }
consumers:
  - count: 1
faults:
  - partition: leader(orders-0)
    peers: zookeeper, brokers
    at: 5s
    for: 8s
expect:
  outside: [C-4]
