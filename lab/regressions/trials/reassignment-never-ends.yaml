name: reassignment-never-ends
description: >-
  A reassignment is replaced so that one replica is both added and removed. The controller resigns before
  that record is committed.
timeouts: fast
scaleTcp: true
kafka: "4.4"
duration: 10s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 4
  config:
    leader.imbalance.check.interval.seconds: 1
    replica.fetch.wait.max.ms: 250
    replica.fetch.min.bytes: 200
    max.incremental.fetch.session.cache.slots: 1
    log.flush.interval.messages: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
    replicas: [ [ 3, 4, 1 ] ]
producers:
  - sends:
      - { at: 260ms, to: orders-0 }
      - { at: 760ms, to: orders-0 }
      - { at: 1260ms, to: orders-0 }
faults:
  - {
      delay-messages: "ctl1, ctl2, ctl3, b1, b2, b3, b4, p1, operator",
      at: 1s,
      for: 8s,
      type: FetchMetadata.response,
      rate: 10%,
      by: 355ms
    }
  - { power-off: b1, at: 6180ms, for: 10ms }
  - { clog: ctl1, at: 7.4s, for: 1.8s, peers: ctl3 }
admin:
  - { at: 880ms, reassign: orders-0, to: [ 3, 4, 1, 2 ] }
  - { at: 1210ms, reassign: orders-0, to: [ 3, 2, 4 ] }
  - { at: 2.9s, reassign: orders-0, to: [ 2, 3 ] }
  - { at: 4720ms, reassign: orders-0, to: [ 1, 3 ] }
  - { at: 6160ms, reassign: orders-0, to: [ 1, 3, 2, 4 ] }
  - { at: 8380ms, reassign: orders-0, to: [ 4, 1 ] }
  - { at: 8250ms, remove-voter: ctl2 }
