# npx --no -- trial run marker-applies-next-offsets --seed 1 --real --kafka 3.9
name: marker-applies-next-offsets
description: >-
  A late copy of a commit marker applies the offsets of the producer's next transaction. That transaction
  aborts, so an exactly-once application never processes its input.
kafka: "3.9"
mode: kraft
timeouts: fast
duration: 9s
cluster:
  controllers: 1
  brokers: 2
  config:
    transaction.state.log.num.partitions: 1
    transaction.state.log.replication.factor: 1
    transaction.state.log.min.isr: 1
    offsets.topic.num.partitions: 1
    offsets.topic.replication.factor: 2
    offsets.commit.timeout.ms: 5000
    replica.lag.time.max.ms: 5000
topics:
  - { name: orders, replicationFactor: 1 }
  - { name: invoices, replicationFactor: 1 }
producers:
  - sends: [{ at: 3s, to: orders-0 }, { at: 5400ms, to: orders-0 }, { at: 8s, to: orders-0 }]
streams: { count: 1, from: orders, to: invoices }
faults:
  - { duplicate-messages: brokers, type: WriteTxnMarkers.request, by: 2s, at: 3s, for: 1s }
  # The follower of the offsets topic copies the late marker and the next offsets in one fetch.
  - { delay-messages: brokers, peers: brokers, type: Fetch.request, by: 1800ms, at: 4200ms, for: 600ms }
  - { drop-messages: brokers, type: EndTxn.request, at: 5s, for: 2s }
  - { kill: s1, at: 7s, for: 100ms }
