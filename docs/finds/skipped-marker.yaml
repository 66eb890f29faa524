# npx --no -- trial run docs/finds/skipped-marker.yaml --seed 1 --real
name: skipped-marker
description: >-
  A partition loses its leader while a transaction's markers are in flight. The coordinator completes the
  transaction without that partition's marker.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 8s
cluster:
  controllers: 1
  brokers: 4
  config:
    transaction.state.log.num.partitions: 1
    offsets.topic.num.partitions: 1
topics:
  - { name: accounts, partitions: 2, replicationFactor: 1, replicas: [[1], [2]] }
transfers: { count: 3, rate: 10, aborts: 50 }
faults:
  - { delay-messages: b2, type: WriteTxnMarkers.request, by: 2s, at: 1s, for: 1s }
  - { stop: b2, at: 2s, for: 2s }
