name: unassigned-fetch-out-of-range
description: Before Kafka 3.3, a new replica fetches below the log start from a leader that does not know of it yet.
timeouts: fast
scaleTcp: true
kafka: "2.8"
duration: 8s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 4
  config:
    replica.fetch.min.bytes: 200
    log.flush.interval.messages: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
    replicas: [ [ 4, 1, 2 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
      - { at: 1.4s, to: orders-0 }
faults:
  - { kill: b2, at: 2.3s, for: 100ms }
admin:
  - { at: 1.1s, delete-records: orders-0 }
  - { at: 1.2s, reassign: orders-0, to: [ 4, 2 ] }
  - { at: 2.3s, reassign: orders-0, to: [ 1, 2 ], throttle: 2000 }
  - { at: 5.5s, reassign: orders-0, to: [ 4, 3 ], via: zookeeper }
