name: misrouted-stop-replica
description: >-
  A reassignment removes a broker whose old address leads to the partition's leader, which deletes its own
  replica.
timeouts: fast
scaleTcp: true
kafka: "2.8"
duration: 5s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 4
  config:
    zookeeper.max.in.flight.requests: 1
    log.flush.interval.messages: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 4, 2 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
faults:
  - { new-address: b4, at: 2.8s, for: 1s, down: 571ms, old: reused, stale: brokers }
admin:
  - { at: 3.6s, reassign: orders-0, to: [ 3, 1 ] }
