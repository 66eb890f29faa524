name: removed-coordinator-serves
description: A transaction coordinator is reassigned away without a session while its markers are under way, and keeps its producer retrying.
kafka: 3.9
timeouts: fast
duration: 9s
converge: 15s
checkRecovery: true
cluster:
  brokers: 4
  zookeeper: 1
  config: { offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1, transaction.state.log.replication.factor: 3 }
topics: [{ name: orders, replicas: [[4]] }]
transfers: { count: 1, rate: 5 }
faults:
  - { delay-messages: b4, type: WriteTxnMarkers.request, by: 4s, at: 3s, for: 500ms }
  - { session-expiry: b1, at: 3500ms, for: 4s }
admin:
  - { at: 500ms, reassign: __transaction_state-0, to: [1, 2, 3] }
  - { at: 1500ms, elect: preferred }
  - { at: 6s, reassign: __transaction_state-0, to: [2, 3] }
