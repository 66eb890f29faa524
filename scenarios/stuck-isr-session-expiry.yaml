name: stuck-isr-session-expiry
description: >-
  A leader's ZooKeeper session expires during an ISR change. It reconnects with a new broker epoch,
  so its earlier proposal is rejected. It must not get stuck with a pending ISR (C-30, C-33).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 30
consumers:
  - count: 1
faults:
  - { pause: any(followers(orders-0)), at: 4s, for: 5s }
  - { delay-messages: controller, type: AlterPartition.request, by: 3s, times: 2, at: 4s, for: 8s }
  - { session-expiry: leader(orders-0), when: isr(orders-0) shrinks, after: 1ms }
  - { session-expiry: leader(orders-0), at: 9500ms }
