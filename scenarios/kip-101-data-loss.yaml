name: kip-101-data-loss
description: >-
  Truncating to the high watermark loses data, as it did before Kafka 0.11. A follower truncates
  acknowledged records and is elected before it fetches them again (C-16). The story kip-101-loss
  shows each step.
timeouts: fast
duration: 40s
cluster:
  brokers: 4
  config:
    feature.truncation: hw
    feature.truncationOnFetch: false
    # With no checkpointed high watermark, the first leader truncates its whole log when it returns.
    # Otherwise it would keep records that the others have replaced (C-17).
    replica.high.watermark.checkpoint.interval.ms: 60000
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 5
consumers:
  - count: 1
faults:
  - { latency: brokers, peers: brokers, at: 2s, for: 30s, by: 30ms }
  - { kill: leader(orders-0), when: high-watermark(orders-0) reaches 20, after: 5ms, for: 10s }
  - { kill: leader(orders-0), when: replica(orders-0) truncates, after: 5ms, for: 6s }
expect:
  outside: [C-16]
