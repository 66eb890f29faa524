name: added-after-completion
description: A leader that is shutting down adds a replica to the ISR after a completed reassignment has removed it.
timeouts: medium
kafka: "2.8"
duration: 30s
converge: 30s
cluster:
  zookeeper: 1
  brokers: 3
  config:
    controlled.shutdown.retry.backoff.ms: 5000
topics:
  - { name: orders, replicas: [ [ 2, 1 ] ], config: { min.insync.replicas: 1 } }
producers:
  - sends: [ { at: 500ms, to: orders-0 } ]
faults:
  - { stop: b1, at: 1s, for: 5s }
  - { stop: b2, at: 4s, for: 20s }
  - { delay-messages: "b2, b3", at: 5s, for: 4s, type: AlterPartition.request, by: 4s }
admin:
  - { at: 9s, reassign: orders-0, to: [ 2 ] }
