# npx --no -- trial run sequence-gap-stays --seed 1 --real
name: sequence-gap-stays
description: >-
  A record uses up its retries while the ISR is too small. The leader rejects each later batch as out of sequence,
  and its last retry as too old, so the producer never bumps its epoch.
kafka: 4.4
timeouts: fast
duration: 8s
checkRecovery: true
cluster: { controllers: 1, brokers: 2 }
topics:
  - name: orders
    replicationFactor: 2
    replicas: [[1, 2]]
    config: { min.insync.replicas: 2, message.timestamp.before.max.ms: 500 }
producers:
  - config: { retries: 3, retry.backoff.ms: 100, retry.backoff.max.ms: 1000 }
    sends:
      - { at: 500ms, to: orders-0 }
      - { at: 2s, to: orders-0 }
faults:
  - { stop: b2, at: 1s, for: 3s }
