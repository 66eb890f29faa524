name: superseded-after-partition
description: A ZooKeeper leader is cut off, its successor is paused, and a new controller is elected in a third epoch.
timeouts: fast
duration: 8s
cluster: { zookeeper: 3, brokers: 2, config: { zookeeper.session.timeout.ms: 4000 } }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 2 }]
admin: [{ at: 6s, depose: controller }]
faults:
  - { partition: zk3, at: 200ms, for: 2500ms }
  - { pause: zk2, when: zk2 reports ZkEpochEstablished, for: 5500ms }
