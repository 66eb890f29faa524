name: aborted-below-log-start
description: The cleaner meets an aborted transaction below the log start offset.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 9s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    eligible.leader.replicas.enable: true
    min.insync.replicas: 2
    log.cleaner.backoff.ms: 800
    transaction.state.log.num.partitions: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 1
      segment.bytes: 2000
      cleanup.policy: compact,delete
      delete.retention.ms: 2000
      max.compaction.lag.ms: 3000
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - config:
      max.in.flight.requests.per.connection: 1
    sends:
      - { at: 100ms, to: orders-0, key: k3 }
      - { at: 400ms, to: orders-0, key: k5 }
      - { at: 1s, to: orders-0, key: k9 }
      - { at: 1.3s, to: orders-0, key: k7 }
      - { at: 1.8s, to: orders-0, key: k9 }
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 1500
admin:
  - { at: 900ms, delete-records: orders-0 }
