name: registered-with-former-isr
description: A restarted broker registers, replays metadata in which it was alone in the ISR, and raises its high watermark.
timeouts: fast
scaleTcp: true
kafka: "4.2"
phase: 0
duration: 14s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 4
  config:
    min.insync.replicas: 2
    replica.lag.time.max.ms: 1000
    log.flush.interval.messages: 1
    offsets.topic.num.partitions: 1
    feature.fetchesOneMetadataBatch: true
topics:
  - name: orders
    partitions: 2
    replicationFactor: 4
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
    replicas: [ [ 4, 1, 2, 3 ], [ 1, 2, 3, 4 ] ]
producers:
  - sends:
      - { at: 537691us, to: orders-0 }
      - { at: 4204354us, to: orders-1 }
      - { at: 4537687us, to: orders-0 }
      - { at: 9871015us, to: orders-0 }
consumers:
  - group: billing
    config:
      isolation.level: read_committed
faults:
  - { partition: b4, at: 2332ms, for: 3920ms, peers: p1 }
  - { power-off: b2, at: 3999ms, for: 3174ms }
  - { power-off: b3, at: 5630ms, for: 1ms }
  - { power-off: c1, at: 6170ms, for: 1ms }
  - { pause: b1, at: 6525ms, for: 3960ms }
  - { crash-point: b4, at: 9816ms, for: 2002ms, step: sync, by: power-off }
