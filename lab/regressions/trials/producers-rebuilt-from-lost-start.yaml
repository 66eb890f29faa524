name: producers-rebuilt-from-lost-start
description: A truncation rebuilds the producer state from a log start that a crash then undoes, so an older batch has no state.
timeouts: fast
scaleTcp: true
kafka: "3.6"
phase: 0
duration: 6.5s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    log.roll.ms: 500
    log.initial.task.delay.ms: 200
    log.flush.offset.checkpoint.interval.ms: 500
topics:
  - name: orders
    replicationFactor: 2
    config:
      min.insync.replicas: 1
    replicas: [ [ 3, 1 ] ]
producers:
  - sends:
      - { at: 1.4s, to: orders-0 }
      - { at: 2.1s, to: orders-0 }
      - { at: 3.9s, to: orders-0 }
      - { at: 4.6s, to: orders-0 }
faults:
  - { kill: p1, at: 1.9s, for: 100ms }
  - { clog: b2, at: 3.7s, for: 1.1s, peers: "b1, b3" }
  - { kill: b3, at: 5.6s, for: 200ms }
admin:
  - { at: 2.2s, reassign: orders-0, to: [ 2, 3 ], throttle: 2000 }
  - { at: 4.3s, delete-records: orders-0 }
