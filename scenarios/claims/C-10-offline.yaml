name: c-10-offline
description: >-
  A partition goes offline when its last ISR member dies. The other replicas have restarted but are
  not eligible to lead (C-10).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { kill: followers(orders-0), at: 5s, for: 8s }
  - { kill: leader(orders-0), at: 12900ms, for: 8s }
