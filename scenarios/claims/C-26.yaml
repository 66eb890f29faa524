name: c-26
description: >-
  Writes continue while there is no controller. The controller dies and is not replaced until its
  session expires. Partitions with no replica on that broker are unaffected (C-26).
timeouts: fast
duration: 30s
topics:
  - name: orders
    replicationFactor: 2
    replicas: [[1, 3]]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: controller, at: 5s, for: 10s }
