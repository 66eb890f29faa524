# npx --no -- trial run late-offsets-of-transaction --seed 1 --real --kafka 3.9
name: late-offsets-of-transaction
description: >-
  A late copy of a TxnOffsetCommit request overwrites the offset of the producer's next transaction, so an
  exactly-once application processes a record twice.
kafka: "3.9"
mode: kraft
timeouts: fast
duration: 10s
cluster:
  controllers: 1
  config: { transaction.version: 0, transaction.state.log.num.partitions: 1, offsets.topic.num.partitions: 1 }
topics:
  - { name: orders, partitions: 1 }
  - { name: invoices, partitions: 1 }
producers:
  - sends: [{ at: 3s, to: orders-0 }, { at: 5s, to: orders-0 }]
streams: { count: 1, from: orders, to: invoices }
faults:
  - { duplicate-messages: brokers, type: TxnOffsetCommit.request, by: 2500ms, at: 3s, for: 1s }
  # The copy arrives while the second transaction waits for its commit.
  - { delay-messages: brokers, type: EndTxn.request, by: 1s, at: 5s, for: 500ms }
  - { kill: s1, at: 7s, for: 100ms }
