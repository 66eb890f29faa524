# npx --no -- trial run renumbered-after-timeout --seed 1 --real --clients java
name: renumbered-after-timeout
description: >-
  Two writes are delayed, and the first one expires. The idempotent producer resends the second in a new epoch,
  just after the leader has stored its first attempt.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 8s
cluster: { controllers: 1, brokers: 1 }
topics:
  - { name: orders, replicationFactor: 1 }
producers:
  - config: { request.timeout.ms: 3000, delivery.timeout.ms: 3200, retry.backoff.ms: 1000 }
    sends:
      - { at: 500ms, to: orders-0 }
      - { at: 2s, to: orders-0 }
      - { at: 4500ms, to: orders-0 }
      # This wakes Java's sender thread, which then notices the request timeout.
      - { at: 5050ms, to: orders-0 }
faults:
  - { delay-messages: b1, type: Produce.request, at: 1900ms, for: 1s, by: 4500ms }
