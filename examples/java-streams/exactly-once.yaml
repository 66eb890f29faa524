name: streams-exactly-once
description: >-
  With exactly_once_v2, Kafka Streams counts each order once despite crashes and pauses.
duration: 30s
topics:
  - { name: orders, partitions: 2 }
  - { name: counts, partitions: 2 }
apps:
  - { module: ../orders/shop.js, load: true }
  - { module: ., name: counter, count: 2, env: { GUARANTEE: exactly_once_v2 } }
checks:
  - ./counted-once.cjs
nemesis:
  kinds: [kill, pause]
  intensity: medium
  clients: only
