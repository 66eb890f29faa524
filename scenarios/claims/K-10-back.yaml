name: k-10-back
description: >-
  The active controller's clock is set back. It stays active but writes nothing until the clock
  catches up (K-10).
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
  - { clock-offset: controller-leader, at: 5190ms, by: -6s, for: 9s }
