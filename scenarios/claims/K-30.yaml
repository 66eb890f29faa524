name: k-30
description: >-
  Eligible leader replicas do not help when all machines lose power together. No broker has flushed
  the acknowledged records (K-30).
timeouts: fast
duration: 20s
cluster:
  controllers: 3
  config:
    eligible.leader.replicas.enable: true
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { power-off: brokers, at: 8s, for: 3s, unsynced: lost }
expect:
  outside: [K-31]
