name: dynamic-min-isr
description: >-
  An operator lowers min.insync.replicas during an outage. With two followers down, a topic with
  min.insync.replicas=2 rejects acks=all writes. Lowering it to 1 resumes writes immediately, with
  the durability of a single replica (C-2). It is raised again too early, and writes are rejected
  until a follower returns (ZK-42).
timeouts: fast
duration: 50s
topics:
  - name: orders
    partitions: 1
    replicas: [[1, 2, 3]]
    config:
      min.insync.replicas: 2
producers:
  - rate: 40
consumers:
  - count: 1
admin:
  - { at: 18s, configure: orders, set: { min.insync.replicas: 1 } }
  - { at: 27s, configure: orders, set: { min.insync.replicas: 2 } }
faults:
  - { kill: b2, at: 5s, for: 25s }
  - { kill: b3, at: 6s, for: 25s }
