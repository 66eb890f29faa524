name: new-controller-disk
description: >-
  One controller's disk is replaced while the others are healthy and caught up.
timeouts: fast
duration: 20s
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
  - { wipe-disk: any(controllers), at: { pick: [5s, 6s] }, for: { pick: [20ms, 3s] } }
  - { kill: any(brokers), at: 7s, for: 4s }
