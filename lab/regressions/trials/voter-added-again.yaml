name: voter-added-again
description: An operator repeats a request to add a voter while the leader's first request to it is in flight.
timeouts: fast
duration: 6s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    kraft.version: 1
    eligible.leader.replicas.enable: false
    log.flush.interval.messages: 9007199254740991
topics:
  - name: payments
    config:
      min.insync.replicas: 2
    replicas: [ [ 3, 1, 2 ] ]
faults:
  - { latency: b2, at: 100ms, for: 2.3s, direction: in, by: 200ms }
  - { latency: b1, at: 100ms, for: 2.3s, by: 10ms }
  - { stop: b3, at: 623ms, for: 750ms }
  - { kill: b1, at: 700ms, for: 1.7s }
  - { kill: b2, at: 2s, for: 1s }
  - { latency: b2, at: 2.4s, for: 2.7s, direction: in, by: 200ms }
  - { kill: ctl1, at: 3.4s, for: 1.5s }
admin:
  - { at: 1466ms, remove-voter: ctl1 }
  - { at: 3115ms, add-voter: ctl1 }
