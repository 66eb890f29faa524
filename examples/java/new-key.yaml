name: java-new-key
description: >-
  A Java order service charges twice after a rebalance. It uses a new idempotency key for every
  attempt.
duration: 30s
topics:
  - { name: orders, partitions: 4 }
  - { name: charges, partitions: 4 }
apps:
  - { module: ../orders/shop.js, load: true }
  - { module: ., name: service, count: 2, env: { IDEMPOTENCY_KEY: attempt } }
checks:
  - ../orders/charged-once.js
nemesis:
  kinds: [kill, pause]
  intensity: medium
  clients: only
