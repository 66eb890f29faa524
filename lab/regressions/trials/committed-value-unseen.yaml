name: committed-value-unseen
description: >-
  A delayed EndTxn request commits the transaction of a killed stream application, whose last result never
  left its buffer.
timeouts: fast
kafka: "3.9"
phase: 0
duration: 9.5s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 3, 1, 2 ] ]
  - name: payments
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 4060ms, to: payments-0 }
      - { at: 5810ms, to: payments-0 }
      - { at: 6060ms, to: payments-0 }
      - { at: 6300ms, to: payments-0 }
      - { at: 7070ms, to: payments-0 }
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
  - {
      duplicate-messages: "b1, b2, b3",
      at: 4.5s,
      for: 2s,
      type: EndTxn.request,
      times: 3,
      by: 2281ms
    }
  - { kill: s1, at: 4.1s, for: 2.8s }
  - {
      delay-messages: "b1, b2, b3",
      at: 5.5s,
      for: 1s,
      peers: s2,
      type: EndTxn.request,
      times: 1,
      by: 1s
    }
  - { kill: s2, at: 7150ms, for: 1.4s }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
