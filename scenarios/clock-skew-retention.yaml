name: clock-skew-retention
description: >-
  A producer's slow clock makes retention delete its records early. Retention uses record
  timestamps, so records stamped a minute in the past are deleted at the next check while others are
  kept. Broker clocks are skewed too, which does not affect timeouts (C-45).
timeouts: fast
duration: 30s
cluster:
  config: { log.retention.check.interval.ms: 2000 }
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      retention.ms: 20000
      segment.bytes: 3000
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
faults:
  - { clock-offset: p2, at: 2s, by: "-60s", for: 20s }
  - { clock-offset: leader(orders-0), at: 8s, by: "+10s", for: 10s }
  - { clock-drift: brokers, at: 2s, for: 25s, ppm: 5000 }
