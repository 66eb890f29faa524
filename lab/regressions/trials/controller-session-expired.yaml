name: controller-session-expired
description: A partition stays offline because the controller's session has expired.
timeouts: fast
phase: 0
duration: 9s
converge: 1m
checkRecovery: true
cluster: { brokers: 4 }
topics:
  - { name: orders, partitions: 4 }
producers:
  - { rate: 5 }
faults:
  - { kill: "any(except(brokers, controller))", at: 1s, for: 5s }
  # The controller learns that the broker is gone, but cannot store the new leader.
  - { latency: controller, peers: zookeeper, by: 50ms, at: 1s, for: 3s }
  - { partition: controller, peers: zookeeper, when: session expires, after: 300ms, for: 3s }
