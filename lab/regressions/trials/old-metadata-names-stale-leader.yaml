name: old-metadata-names-stale-leader
description: A broker that has lost metadata follows a deposed leader, and truncates committed records.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 7s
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
      - { at: 600ms, to: orders-0 }
      - { at: 900ms, to: orders-0 }
      - { at: 1s, to: orders-0 }
faults:
  - { power-off: b4, at: 100ms, for: 1.4s }
  - { pause: b3, at: 1.2s, for: 3.1s }
  - { power-off: b1, at: 4.2s, for: 100ms }
