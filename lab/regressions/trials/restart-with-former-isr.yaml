name: restart-with-former-isr
description: A restarted leader replays metadata in which it was alone in the ISR, and raises its high watermark.
timeouts: fast
duration: 8s
cluster:
  controllers: 1
  config:
    feature.fetchesOneMetadataBatch: true
    log.flush.interval.messages: 1
topics:
  - { name: orders, replicationFactor: 2, replicas: [[1, 2]], config: { min.insync.replicas: 1 } }
producers:
  - { rate: 20, config: { acks: 1, enable.idempotence: false } }
faults:
  - { stop: b2, at: 500ms, for: 1s }
  - { partition: b2, peers: b1, at: 4s, for: 1s }
  - { power-off: b1, at: 4.3s, for: 100ms }
