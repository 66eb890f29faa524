name: coordinator-reelected-without-load
description: A transaction coordinator misses its successor's term, and keeps its state when it is reelected.
timeouts: fast
phase: 0
duration: 10s
converge: 1m
cluster:
  brokers: 4
  config:
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.state.log.replication.factor: 2
    transaction.state.log.min.isr: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - { name: payments, replicas: [[4, 2, 3]], config: { min.insync.replicas: 2 } }
producers: []
consumers: []
# The controller b1 cannot tell b2 that b3 leads. Its successor only tells b2 that it leads again.
faults:
  - { partition: b2, peers: b1, at: 3s, for: 4s }
  - { power-off: b1, at: 3900ms, for: 4s }
  - { kill: b3, at: 3900ms, for: 4s }
admin:
  - { at: 1s, reassign: __transaction_state-0, to: [2, 3] }
  - { at: 2s, elect: preferred }
  - { at: 2500ms, reassign: __transaction_state-0, to: [3, 2] }
  - { at: 3500ms, elect: preferred }
transfers:
  count: 3
  topic: payments
  accounts: 100
  rate: 5
  aborts: 10
  config: { transaction.timeout.ms: 3000 }
