name: fenced-again-after-shutdown
description: A broker that has shut down is stopped again just before its former session expires, which fences it a second time.
timeouts: fast
kafka: "4.4"
duration: 7s
converge: 1m
checkRecovery: true
cluster:
  racks: []
  zookeeper: 0
  controllers: 1
  config:
    min.insync.replicas: 2
zones:
  names:
    - a
    - b
    - c
  latency: 1ms
  nodes: {}
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ] ]
consumers:
  - group: billing
    pollTimeout: 200ms
    config:
      isolation.level: read_committed
faults:
  - { partition: b2, at: 0ms, for: 2s, peers: "ctl1, b1, b3" }
  - { stop: b2, at: 2650ms, for: 1470ms }
  - { stop: b3, at: 2650ms, for: 1470ms }
  - { stop: b3, at: 4.6s, for: 200ms }
