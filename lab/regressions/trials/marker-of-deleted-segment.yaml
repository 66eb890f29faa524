name: marker-of-deleted-segment
description: The cleaner removes a marker whose records were deleted with their segment.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 13s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    eligible.leader.replicas.enable: true
    min.insync.replicas: 2
    log.cleaner.backoff.ms: 800
topics:
  - name: orders
    config:
      min.insync.replicas: 1
      segment.bytes: 2000
      cleanup.policy: compact,delete
      delete.retention.ms: 2000
    replicas: [ [ 1, 2, 3 ] ]
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 1500
admin:
  - { at: 6s, delete-records: orders-0 }
