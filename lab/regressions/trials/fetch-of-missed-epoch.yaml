name: fetch-of-missed-epoch
description: Before 0.11, a follower that missed two elections fetches from its old leader, which leads again and has another record at that offset.
timeouts: fast
scaleTcp: true
kafka: "3.6"
duration: 6s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  firstBroker: 0
  config:
    log.flush.interval.messages: 1
    feature.truncation: hw
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 0 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
      - { at: 430ms, to: orders-0 }
      - { at: 870ms, to: orders-0 }
faults:
  - { clog: b1, at: 560ms, for: 1290ms, direction: out }
  - { pause: b0, at: 1s, for: 2s }
  - { power-off: b2, at: 2s, for: 2s }
  - { clog: b0, at: 3430ms, for: 1270ms, direction: in }
