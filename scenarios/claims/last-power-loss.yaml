name: last-power-loss
description: >-
  One power loss at the worst possible time. The followers fall behind until the leader is alone in
  the ISR, and then the leader loses power and restarts.
timeouts: fast
duration: 20s
topics:
  - name: orders
    replicationFactor: 3
    config:
      min.insync.replicas: 2
producers:
  - rate: 40
    config:
      acks: all
consumers:
  - count: 1
faults:
  - { partition: leader(orders-0), peers: brokers, at: { pick: [2s, 3s, 4s] }, for: 6s }
  - power-off: leader(orders-0)
    when: isr(orders-0) is 1
    after: { pick: [10ms, 100ms, 500ms] }
    for: { pick: [2s, 5s] }
