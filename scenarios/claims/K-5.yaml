name: k-5
description: >-
  An admin request reports failure although it succeeded. The controller's response is lost, so the
  forwarding broker retries, and the retry is rejected (K-4, K-5).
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
admin:
  - { at: 5s, add-partitions: orders, count: 3, mayFail: true }
faults:
  - { drop-messages: brokers, peers: controller-leader, type: CreatePartitions.response, times: 1, at: 4s, for: 5s }
