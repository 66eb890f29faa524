name: added-after-cancellation
description: A leader that is shutting down adds a replica to the ISR after a replaced reassignment has removed it.
timeouts: medium
kafka: "2.8"
duration: 30s
converge: 30s
cluster:
  zookeeper: 1
  brokers: 4
  config:
    controlled.shutdown.retry.backoff.ms: 5000
topics:
  - { name: orders, replicas: [ [ 2, 3 ] ], config: { min.insync.replicas: 1 } }
producers:
  - sends: [ { at: 500ms, to: orders-0 } ]
faults:
  - { stop: b3, at: 1s, for: 28s }
  - { partition: b1, at: 1500ms, for: 4s, peers: b2 }
  - { stop: b2, at: 4s, for: 20s }
  - { delay-messages: b2, at: 5s, for: 4727ms, type: AlterPartition.request, by: 4438ms }
admin:
  - { at: 2s, reassign: orders-0, to: [ 2, 1 ] }
  - { at: 7337ms, reassign: orders-0, to: [ 2 ] }
