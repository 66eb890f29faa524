name: offsets-stay-unstable
description: >-
  A copy of a TxnOffsetCommit request arrives after its partition's marker, while the coordinator still
  waits for another marker.
timeouts: fast
kafka: "2.8"
duration: 5s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 3, 2, 1 ] ]
  - name: payments
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 1, 3 ] ]
producers:
  - sends:
      - { at: 1.8s, to: payments-0 }
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  protocol: classic
  config:
    session.timeout.ms: 1500
    processing.guarantee: exactly_once_v2
    commit.interval.ms: 200
    producer.batch.size: 500
faults:
  - { delay-messages: "b1, b2, b3", at: 2s, for: 1s, type: WriteTxnMarkers.request, by: 1690ms }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 2s,
      for: 1s,
      peers: s1,
      type: TxnOffsetCommit.request,
      times: 2,
      by: 2396ms
    }
  - { kill: b2, at: 2.4s, for: 600ms }
  - { kill: s1, at: 4s, for: 1s }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
