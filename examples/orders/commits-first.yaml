name: commits-first
description: >-
  An order service commits before processing, so a crash in between loses an order.
duration: 30s
topics:
  - { name: orders, partitions: 4 }
  - { name: charges, partitions: 4 }
apps:
  - { module: ./shop.js, load: true }
  - { module: ./commits-first.js, name: service, count: 2 }
checks:
  - ./charged-once.js
nemesis:
  kinds: [kill, pause]
  intensity: medium
  clients: only
