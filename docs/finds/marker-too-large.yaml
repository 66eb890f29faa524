# npx --no -- trial run marker-too-large --seed 1 --real
name: marker-too-large
description: >-
  A topic's max.message.bytes is too small for a transaction marker. The transaction never ends, even
  after an operator has raised the limit.
kafka: 4.4
timeouts: fast
duration: 3s
converge: 5s
cluster:
  controllers: 1
  brokers: 2
  config: { transaction.state.log.num.partitions: 1, transaction.state.log.replication.factor: 2 }
topics: [{ name: orders, replicationFactor: 1, config: { max.message.bytes: 77 } }]
producers: [{ sends: [{ at: 2900ms, to: orders-0 }] }]
transfers:
  count: 1
  rate: 2
  config: { max.block.ms: 1000, request.timeout.ms: 500, delivery.timeout.ms: 1000, transaction.timeout.ms: 2000 }
admin: [{ at: 2500ms, configure: orders, set: { max.message.bytes: 100000 } }]
