name: fixed
description: >-
  The fixed order service charges each order once despite crashes and pauses.
duration: 30s
topics:
  - { name: orders, partitions: 4 }
  - { name: charges, partitions: 4 }
apps:
  - { module: ./shop.js, load: true }
  - { module: ./fixed.js, name: service, count: 2 }
checks:
  - ./charged-once.js
nemesis:
  kinds: [kill, pause]
  intensity: medium
  clients: only
