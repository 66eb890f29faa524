name: held-fetches-outlast-init
description: Held fetches delay each InitProducerId for longer than max.block.ms.
timeouts: fast
kafka: "4.2"
duration: 3s
cluster:
  controllers: 1
  config:
    replica.fetch.min.bytes: 200
    transaction.state.log.num.partitions: 1
topics:
  - { name: orders, partitions: 2 }
producers:
  - { rate: 1 }
transfers: { count: 1, rate: 3, config: { max.block.ms: 400 } }
