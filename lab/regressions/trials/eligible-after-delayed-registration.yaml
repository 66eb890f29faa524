name: eligible-after-delayed-registration
description: A registration from a broker's previous incarnation is committed after a power loss, and the broker is eligible to lead until the controller learns of its restart.
timeouts: medium
kafka: "4.4"
duration: 20s
cluster:
  controllers: 1
topics:
  - { name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 3 } }
producers:
  - rate: 10
faults:
  - { lying-fsync: b2, at: 0s, for: 9s }
  - { stop: b2, at: 1s, for: 6s }
  - { slow-disk: ctl1, at: 6500ms, for: 1s, by: 900ms }
  - { power-off: b2, at: 7100ms, for: 100ms }
  - { partition: b2, at: 7150ms, for: 3s, peers: ctl1 }
  - { stop: b1, at: 9250ms, for: 5s }
