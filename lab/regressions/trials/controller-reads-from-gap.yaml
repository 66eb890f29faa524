name: controller-reads-from-gap
description: A ZooKeeper server leads with a gap in its transactions, and a new controller reads an outdated partition state.
timeouts: fast
kafka: "3.9"
phase: 0
duration: 12s
converge: 1m
checkRecovery: true
cluster:
  config:
    feature.alterPartition: false
  zookeeperConfig:
    snapCount: 6
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ] ]
producers:
  - sends: []
faults:
  - { drop-messages: "zk1, zk2", at: 6s, for: 1s, type: proposal }
  - { stop: b1, at: 6.4s, for: 300ms }
  - { kill: zk3, at: 6.6s, for: 300ms }
  - { power-off: zk2, at: 9260ms, for: 420ms }
  - { power-off: zk3, at: 9.3s, for: 400ms }
  - { stop: b2, at: 9.9s, for: 400ms }
admin:
  - { at: 3860ms, probe: znodes }
  - { at: 940ms, create-topic: scratch, partitions: 1, replicationFactor: 3 }
  - { at: 1740ms, delete-topic: scratch }
  - { at: 3360ms, create-topic: busy3000, partitions: 2 }
  - { at: 3530ms, probe: znodes }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
