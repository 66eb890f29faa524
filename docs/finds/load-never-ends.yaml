# npx --no -- trial run load-never-ends --seed 1 --real --mode zookeeper
name: load-never-ends
description: >-
  A broker pauses just as it becomes a transaction coordinator, and loses its ZooKeeper session. It then
  claims to be loading for as long as it runs.
kafka: "3.9"
timeouts: fast
duration: 6s
converge: 10s
cluster:
  zookeeper: 1
  brokers: 3
  config: { transaction.state.log.num.partitions: 1 }
topics: [{ name: orders, partitions: 1 }]
producers: [{ rate: 1 }]
transfers: { count: 1, rate: 4, aborts: 0, config: { delivery.timeout.ms: 4000, max.block.ms: 3000 } }
faults:
  - { stop: leader(__transaction_state-0), at: 1300ms, for: 1s }
  - pause: leader(__transaction_state-0)
    at: 1299ms
    when: any reports BecameLeader with topic=__transaction_state partition=0
    for: 2100ms
