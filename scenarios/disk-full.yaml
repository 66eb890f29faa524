name: disk-full
description: >-
  A leader's disk fills up. A write to its only log directory fails, so the broker halts and the
  controller elects new leaders. Once space is available, the broker returns as a follower with its
  data intact. The other replicas keep every acknowledged record (C-1).
timeouts: fast
duration: 40s
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 40
consumers:
  - count: 1
faults:
  - { disk-full: leader(orders-0), at: 8s, for: 12s }
