name: java
description: One instance of the Java order service charges each order once.
duration: 3s
topics:
  - { name: orders, partitions: 1 }
  - { name: charges, partitions: 1 }
producers:
  - { topics: [orders], rate: 10, key: "order-{{id}}", value: { id: "order-{{id}}", cents: 100 } }
apps:
  - { module: ./java, name: service, env: { IDEMPOTENCY_KEY: order } }
checks:
  - ./orders/charged-once.js
