name: misrouted-stop-replica
description: "Shrunk from swarm, seed 84285233, to a minimal case for HighWatermarkBelowIsr: the
  committed ISR became [1, 3]; broker 1, in the ISR of orders-0, has the committed records only
  below offset 0 of 1: it truncated there at 4.786s, following broker -1 (deleted)"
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
