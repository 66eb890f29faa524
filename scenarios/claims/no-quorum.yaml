name: no-quorum
description: >-
  A broker fails while the controller quorum is down.
timeouts: fast
duration: 25s
cluster:
  controllers: 3
  brokers: 3
topics:
  - name: orders
    partitions: 2
    replicationFactor: 3
    config:
      min.insync.replicas: 2
producers:
  - rate: 40
consumers:
  - count: 1
faults:
  - { kill: majority(controllers), at: 5s, for: { pick: [3s, 10s] } }
  - { kill: any(brokers), at: { pick: [4900ms, 6s, 8s] }, for: { pick: [100ms, 3s, 12s] } }
