name: k-19
description: >-
  Dead brokers are not fenced when the active controller dies with all of them. Sessions are not
  checked until the first broker returns (K-19).
timeouts: fast
duration: 20s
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
  - { kill: controller-leader, at: 5s, for: 2s }
  - { kill: brokers, at: 5s, for: 8s }
