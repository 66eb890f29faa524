name: k-13
description: >-
  Controllers keep committing while all brokers are down, because brokers do not vote (K-13).
timeouts: fast
duration: 15s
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
  - { kill: brokers, at: 5s, for: 4s }
