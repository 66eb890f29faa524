name: stopped-before-startup
description: A restarted broker gets SIGTERM while a hung disk keeps it from starting.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 3s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  firstBroker: 0
  config:
    min.insync.replicas: 2
    log.flush.interval.ms: 300
    log.flush.scheduler.interval.ms: 500
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 1, 0 ] ]
faults:
  - { disk-hang: b1, at: 0ms, for: 1s }
  - { stop: b1, at: 100ms, for: 1ms }
  - { stop: b1, at: 200ms, for: 1s }
