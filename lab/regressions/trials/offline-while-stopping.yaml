name: offline-while-stopping
description: A partition counts as offline while its leader shuts down.
timeouts: fast
duration: 10s
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 4
  config:
    feature.alterPartition: false
    controlled.shutdown.retry.backoff.ms: 1500
topics:
  - { name: orders, replicas: [ [ 2, 1 ] ], config: { min.insync.replicas: 1 } }
producers:
  - { rate: 2 }
faults:
  - { latency: controller, at: 300ms, for: 9s, peers: zk1, direction: in, by: 200ms }
  - { partition: b1, at: 500ms, for: 6131ms, peers: b2 }
  - { stop: b2, at: 5242ms, for: 4s }
  - { stop: b3, at: 5107ms, for: 3s }
