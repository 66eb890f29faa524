name: reassigned-beside-stray-replica
description: A broker without a ZooKeeper session is removed from a partition and keeps its replica. A later reassignment does not name it.
timeouts: fast
kafka: "3.6"
duration: 45s
cluster: { brokers: 4 }
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ sends: [{ at: 500ms, to: orders-0 }] }]
faults: [{ pause: b3, at: 1s, for: 6s }]
admin:
  - { at: 5s, reassign: orders-0, to: [1, 2] }
  - { at: 9s, reassign: orders-0, to: [1, 2, 4] }
