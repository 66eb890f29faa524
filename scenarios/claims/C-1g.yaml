name: c-1g
description: >-
  Two ZooKeeper servers lose their disks together. This loses committed ZooKeeper transactions,
  which Kafka's guarantees depend on (C-1g).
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
  - { wipe-disk: "zk-leader, any(zk-followers)", at: 5s, for: 2s }
expect:
  outside: [C-1g]
