name: new-broker-disk
description: >-
  One broker's disk is replaced while the others are in sync. The broker is down long enough for the
  controller to notice.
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
  - { wipe-disk: any(brokers), at: { pick: [5s, 6s] }, for: { pick: [20ms, 3s, 6s] } }
