name: paid-twice
description: >-
  Without an idempotency key, an order is paid twice if the provider's response is lost.
duration: 30s
topics:
  - { name: paid, partitions: 2 }
apps:
  - { module: ./service.js, name: shop }
http:
  requests:
    - { post: /orders, body: { id: "order-{{id}}", amount: 20 }, rate: 2 }
  answers:
    POST https://api.payments.example/v1/charges: { body: { id: "ch-{{id}}" }, after: 80ms, lost: 2 }
checks:
  - ./paid-once.js
