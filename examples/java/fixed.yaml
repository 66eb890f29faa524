name: java-fixed
description: >-
  The fixed Java order service charges each order once despite crashes and pauses.
duration: 30s
topics:
  - { name: orders, partitions: 4 }
  - { name: charges, partitions: 4 }
apps:
  - { module: ../orders/shop.js, load: true }
  - { module: ., name: service, count: 2, env: { IDEMPOTENCY_KEY: order } }
checks:
  - ../orders/charged-once.js
nemesis:
  kinds: [kill, pause]
  intensity: medium
  clients: only
