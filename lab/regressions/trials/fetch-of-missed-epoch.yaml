name: fetch-of-missed-epoch
description: Before 0.11, a follower that missed two elections fetches from its old leader, which leads again and has another record at that offset.
timeouts: fast
scaleTcp: true
kafka: "3.6"
phase: 0
duration: 6s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  firstBroker: 0
  config:
    auto.leader.rebalance.enable: false
    log.flush.interval.messages: 1
    feature.truncation: hw
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 0 ] ]
producers:
  - config: { acks: "1", linger.ms: 0 }
    sends:
      # b2 misses this record, and gets the next one at the same offset.
      - { at: 1100ms, to: orders-0 }
      - { at: 1400ms, to: orders-0 }
faults:
  - { delay-messages: b1, peers: b2, type: Fetch.request, by: 1s, at: 400ms, for: 750ms }
  - { delay-messages: b0, type: LeaderAndIsr.request, by: 3s, at: 1s, for: 2s }
  - { delay-messages: b1, peers: b0, type: Fetch.request, by: 900ms, at: 1090ms, for: 100ms }
  - { stop: b2, at: 1800ms, for: 2s }
admin:
  - { at: 200ms, reassign: orders-0, to: [2, 1, 0] }
  - { at: 1150ms, elect: preferred }
