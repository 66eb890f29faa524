name: k-35
description: >-
  The last in-sync replica gets an empty disk and becomes the leader (K-35).
timeouts: fast
duration: 22s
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
  - { kill: followers(orders-0), at: 5s, for: 8s }
  - { wipe-disk: leader(orders-0), when: isr(orders-0) is 1, after: 50ms, for: 4s }
expect:
  outside: [C-9]
