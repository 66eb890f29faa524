name: directory-fails-on-isr-change
description: A new ISR completes a coordinator's write, whose next write fails the log directory.
timeouts: fast
scaleTcp: true
kafka: "4.4"
duration: 6s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    min.insync.replicas: 2
    log.dirs: data1,data2
    log.flush.interval.ms: 300
    log.flush.scheduler.interval.ms: 500
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ], [ 3, 1, 2 ] ]
producers:
  - sends:
      - { at: 4s, to: orders-1 }
      - { at: 4.3s, to: orders-1 }
faults:
  - { clog: b3, at: 0ms, for: 2s, direction: in }
  - { kill: b2, at: 3s, for: 1s }
  - { kill: b2, at: 4s, for: 1s }
  - { io-error: b1, at: 4.3s, for: 600ms, directory: data2 }
