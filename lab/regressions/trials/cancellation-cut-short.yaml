name: cancellation-cut-short
description: The controller fails while it cancels a reassignment, and the ISR later shrinks to a removed replica.
timeouts: fast
scaleTcp: true
kafka: "2.8"
phase: 0
duration: 8s
converge: 20s
checkRecovery: true
cluster: { zookeeper: 1, brokers: 4 }
topics:
  - { name: orders, replicas: [[1, 2]] }
producers:
  - { rate: 3 }
consumers:
  - {}
faults:
  # Only b3 joins the ISR, so the reassignment does not complete.
  - { drop-messages: "b1, b2", peers: b4, type: Fetch.request, at: 0s, for: 3s }
  - { kill: "b1, b2, b4", at: 2s, when: zk1 reports ZkApplied with txn.type=multi, for: 3s }
admin:
  - { at: 500ms, reassign: orders-0, to: [3, 4] }
  - { at: 2s, cancel-reassignment: orders-0 }
