name: loop-after-lost-znodes
description: After ZooKeeper has lost transactions, the controller repeats a rejected write without a backoff.
timeouts: fast
scaleTcp: true
kafka: "3.6"
phase: 0
duration: 2592ms
converge: 3m
checkRecovery: true
cluster:
  config:
    log.flush.interval.messages: 1
  zookeeperConfig:
    snapCount: 10
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [[3, 1, 2]]
producers:
  - { config: { enable.idempotence: false }, sends: [{ at: 1500ms, to: orders-0 }] }
faults:
  - { kill: zk1, at: 0ms, for: 1s }
  - { power-off: zk2, at: 2s, for: 1s }
  - { power-off: zk3, at: 2s, for: 1s }
