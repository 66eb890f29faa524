name: k-3
description: >-
  An isolated active controller fences all brokers, with no effect. It receives no heartbeats, but
  cannot commit its decisions either (K-3).
timeouts: fast
duration: 20s
cluster:
  controllers: 3
  config:
    controller.quorum.fetch.timeout.ms: 4000
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { partition: controller-leader, at: 5s, for: 10s }
