name: fence-expired
description: A leader forgets the marker that fenced a producer, and accepts a late record in the old epoch.
timeouts: fast
scaleTcp: true
kafka: "2.8"
duration: 8s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    min.insync.replicas: 2
    log.flush.interval.messages: 1
    producer.id.expiration.ms: 1000
    producer.id.expiration.check.interval.ms: 500
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    replicationFactor: 2
    config:
      min.insync.replicas: 2
    replicas: [ [ 3, 1 ] ]
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 0
  config:
    transaction.timeout.ms: 1500
faults:
  - { clog: b3, at: 0ms, for: 4.5s, peers: t1 }
