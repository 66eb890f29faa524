name: left-before-sync
description: A member leaves before its generation is synced.
timeouts: fast
kafka: "3.9"
phase: 0
duration: 8s
converge: 1m
checkRecovery: true
cluster: { config: { offsets.topic.num.partitions: 1 } }
topics:
  - { name: orders, partitions: 2 }
producers:
  - { rate: 5 }
consumers:
  - { count: 2, group: billing, assignor: sticky, commit: before }
faults:
  - { kill: c2, at: 0s, for: 3s }
  - { pause: c1, at: 3s, for: 900ms }
  # c2's LeaveGroup request waits behind its JoinGroup request.
  - { stop: c2, at: 3s, when: any reports RebalanceBegan, after: 1ms, for: 2s }
