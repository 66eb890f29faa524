name: c-15
description: >-
  Since 3.7, an ISR shrink after the append makes the write time out. The high watermark waits for
  the ISR to expand, and the response is REQUEST_TIMED_OUT (C-15).
timeouts: fast
duration: 30s
cluster:
  config:
    feature.hwGatedByMinIsr: true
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
