name: retries-end-before-transaction
description: Each send uses up its retries while held fetches delay the completion of the previous transaction.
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
  - { rate: 5 }
transfers: { count: 1, rate: 3, aborts: 30, config: { retries: 1 } }
