name: k-34
description: >-
  After a full power loss, the broker fenced last becomes the leader. It may not have the longest
  log (K-34).
timeouts: fast
duration: 22s
cluster:
  controllers: 3
topics:
  - name: orders
    replicas: [[1, 2, 3]]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { power-off: brokers, at: 8s, for: 4s }
expect:
  outside: [C-1a]
