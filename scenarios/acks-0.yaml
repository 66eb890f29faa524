name: acks-0
description: >-
  Records sent with acks=0 are lost silently. A record counts as sent once it is in the producer's
  socket, so the producer never learns that the leader died and never retries (C-5).
timeouts: fast
duration: 25s
topics:
  - name: orders
    config: { min.insync.replicas: 2 }
producers:
  - rate: 40
    config: { acks: 0, enable.idempotence: false }
consumers:
  - count: 1
faults:
  - { kill: leader(orders-0), at: 6s, for: 5s }
  - { pause: leader(orders-0), at: 15s, for: 3s }
expect:
  outside: [C-5]
