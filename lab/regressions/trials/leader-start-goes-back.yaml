name: leader-start-goes-back
description: A leader's log start goes back, and it misses a follower's divergence.
timeouts: fast
phase: 0
duration: 15s
converge: 1m
checkRecovery: true
cluster:
  config:
    auto.leader.rebalance.enable: false
    replica.high.watermark.checkpoint.interval.ms: 500
topics:
  - name: orders
    replicas: [[2, 3]]
    config: { min.insync.replicas: 1, unclean.leader.election.enable: true }
producers:
  - config: { acks: "1", linger.ms: 0 }
    sends:
      - { at: 500ms, to: orders-0 }
      # Only b2 gets these records.
      - { at: 1100ms, to: orders-0 }
      - { at: 1200ms, to: orders-0 }
      - { at: 1300ms, to: orders-0 }
      # Only b3 gets this one, which has a later epoch.
      - { at: 8500ms, to: orders-0 }
consumers:
  - {}
faults:
  - { kill: b3, at: 1s, for: 4500ms }
  - { kill: b2, at: 5s, for: 5500ms }
  - { kill: b3, at: 10s, for: 3500ms }
admin:
  - { at: 4s, delete-records: orders-0 }
