name: one-power-loss
description: >-
  One machine loses power once, exactly as claim C-1 states. Brokers are 20 ms apart, so that the
  leader is ahead of its followers.
timeouts: fast
duration: 20s
topics:
  - name: orders
    partitions: 2
    replicationFactor: 3
    config:
      min.insync.replicas: 2
producers:
  - rate: 200
consumers:
  - count: 1
faults:
  - { latency: brokers, peers: brokers, by: 20ms, at: 0s }
  # Hit either the leader, right after an append, or a random broker.
  - power-off: { pick: [leader(orders-0), leader(orders-0), any(brokers)] }
    when:
      pick:
        - log(orders-0) reaches 200
        - log(orders-0) reaches 610
        - log(orders-0) reaches 900
        - log(orders-1) reaches 330
        - log(orders-1) reaches 720
    after: { pick: [1ms, 5ms, 10ms, 30ms] }
    for: { pick: [2s, 5s, 10s] }
