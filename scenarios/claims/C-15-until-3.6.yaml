name: c-15-until-3-6
description: >-
  Up to 3.6, an ISR shrink after the append fails the write. The high watermark still advances, and
  the response is NOT_ENOUGH_REPLICAS_AFTER_APPEND (C-15).
timeouts: fast
duration: 30s
cluster:
  config:
    feature.hwGatedByMinIsr: false
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { pause: followers(orders-0), at: 5s, for: 15s }
