name: follows-while-unregistered
description: A restarted broker follows a deposed leader, and then replays its own election before it registers.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 6336ms
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 4
  config:
    metadata.max.idle.interval.ms: 0
    metadata.log.max.record.bytes.between.snapshots: 1000
    log.flush.interval.messages: 1
    feature.fetchesOneMetadataBatch: true
topics:
  - name: orders
    replicationFactor: 4
    config:
      min.insync.replicas: 1
    replicas: [ [ 3, 4, 1, 2 ] ]
producers:
  - sends:
      - { at: 569751us, to: orders-0 }
      - { at: 869751us, to: orders-0 }
      - { at: 969751us, to: orders-0 }
faults:
  - { power-off: b4, at: 100ms, for: 1440ms }
  - { pause: b3, at: 1248ms, for: 3062ms }
  - { power-off: b1, at: 4216ms, for: 1ms }
