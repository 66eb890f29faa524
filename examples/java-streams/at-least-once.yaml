name: streams-at-least-once
description: >-
  With its default guarantee, Kafka Streams counts orders twice after a crash.
duration: 30s
topics:
  - { name: orders, partitions: 2 }
  - { name: counts, partitions: 2 }
apps:
  - { module: ../orders/shop.js, load: true }
  - { module: ., name: counter, count: 2, env: { GUARANTEE: at_least_once } }
checks:
  - ./counted-once.cjs
nemesis:
  kinds: [kill, pause]
  intensity: medium
  clients: only
