name: raised-features
description: A cluster that was upgraded from 3.9 raises its feature levels under transactions.
kafka: { version: 4.4, from: 3.9 }
timeouts: fast
duration: 1s
cluster:
  controllers: 1
  brokers: 2
  config: { transaction.state.log.num.partitions: 1, transaction.state.log.replication.factor: 2 }
topics: [{ name: accounts, replicationFactor: 2 }]
transfers: { count: 1, rate: 5 }
rollout:
  steps:
    - { name: before, wait: 2s }
    - { features: 4.4 }
    - { wait: 1s }
    - { name: after, wait: 2s }
    - { name: restart, roll: ctl1 }
# Only the older transaction protocol has this request, so the second fault finds none.
faults:
  - { delay-messages: brokers, peers: t1, type: AddPartitionsToTxn.request, by: 1ms, when: step before starts, for: 2s }
  - { delay-messages: brokers, peers: t1, type: AddPartitionsToTxn.request, by: 1ms, when: step after starts, for: 2s }
  # The roll has to wait for the end of this fault.
  - { kill: ctl1, when: step restart starts, for: 4s }
