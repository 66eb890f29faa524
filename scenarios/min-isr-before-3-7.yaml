name: min-isr-before-3-7
description: >-
  Up to Kafka 3.6, a rejected write can become visible. The high watermark advances even when the
  ISR is below min.insync.replicas. A record appended just before the ISR shrank fails with
  NOT_ENOUGH_REPLICAS_AFTER_APPEND, but consumers can read it (C-3, C-14, C-15).
timeouts: fast
duration: 25s
cluster:
  config:
    feature.hwGatedByMinIsr: false
    feature.effectiveMinIsrCapped: false
    eligible.leader.replicas.enable: false
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 30
consumers:
  - count: 1
faults:
  - { partition: leader(orders-0), peers: followers(orders-0), at: 5s, for: 6s }
