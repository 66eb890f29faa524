name: static-leader-returns
description: A static leader returns in the middle of a cooperative rebalance.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 8s
converge: 20s
checkRecovery: true
cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1 } }
topics:
  - { name: orders, partitions: 2 }
producers:
  - { rate: 5 }
consumers:
  - { count: 2, group: billing, static: true, assignor: cooperative-sticky }
faults:
  - { kill: c2, at: 0s, for: 3s }
  # c1 dies before it can rejoin, so nobody gets the partition that it has to give up.
  - { kill: c1, at: 3s, when: any reports GroupAssigned, for: 500ms }
