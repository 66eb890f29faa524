name: mended
says: "The order service, mended: whatever breaks, each order is charged once."
duration: 30s
topics:
  - { name: orders, partitions: 4 }
  - { name: charges, partitions: 4 }
apps:
  - { module: ./shop.js, load: true }
  - { module: ./mended.js, name: service, count: 2 }
checks:
  - ./charged-once.js
nemesis:
  kinds: [kill, pause]
  intensity: medium
  clients: only
