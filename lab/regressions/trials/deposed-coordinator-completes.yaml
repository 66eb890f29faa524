name: deposed-coordinator-completes
description: A deposed transaction coordinator completes a transaction, and later loads its own log again.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 8s
converge: 1m
checkRecovery: true
cluster:
  controllers: 1
  config:
    transaction.state.log.num.partitions: 1
topics:
  - { name: orders, partitions: 2, replicas: [[3, 2], [3, 2]] }
transfers: { count: 3, topic: orders, accounts: 100, rate: 2, aborts: 10 }
faults:
  # b1 learns late that b2 has taken over, and that its followers have its last records.
  - { delay-messages: b1, type: FetchMetadata.response, by: 800ms, at: 2500ms, for: 1s }
  - { delay-messages: b1, peers: "b2, b3", type: Fetch.request, by: 250ms, at: 2190ms, for: 1500ms }
admin:
  - { at: 500ms, reassign: __transaction_state-0, to: [1, 2, 3] }
  - { at: 1s, elect: preferred }
  - { at: 2s, reassign: __transaction_state-0, to: [2, 1, 3] }
  - { at: 3s, elect: preferred }
  - { at: 4500ms, reassign: __transaction_state-0, to: [1, 2, 3] }
  - { at: 5s, elect: preferred }
