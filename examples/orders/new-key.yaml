name: new-key
description: >-
  An order service charges twice after a rebalance. It uses a new idempotency key for every attempt.
duration: 30s
topics:
  - { name: orders, partitions: 4 }
  - { name: charges, partitions: 4 }
apps:
  - { module: ./shop.js, load: true }
  - { module: ./new-key.js, name: service, count: 2 }
checks:
  - ./charged-once.js
nemesis:
  kinds: [kill, pause]
  intensity: medium
  clients: only
