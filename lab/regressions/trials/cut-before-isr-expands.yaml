name: cut-before-isr-expands
description: A follower truncates to its high watermark under the same leader, which commits the truncated record when the ISR is full again.
kafka: "3.9"
duration: 25s
cluster:
  zookeeper: 1
  brokers: 4
  config:
    feature.truncation: hw
    zookeeper.session.timeout.ms: 6000
topics:
  - name: orders
    config:
      min.insync.replicas: 3
    replicas: [ [ 2, 3, 4 ] ]
producers:
  - config: { acks: 1, enable.idempotence: false }
    sends:
      - { at: 1s, to: orders-0 }
      - { at: 4s, to: orders-0 }
faults:
  - { kill: b4, at: 3s, for: 10s }
  - { partition: b3, peers: b2, at: 6s, for: 16s }
