# npx --no -- trial run unreplicated-decision --seed 1
name: unreplicated-decision
description: >-
  The transaction coordinator changes twice while one in-sync replica of its log lags. The second coordinator
  writes the markers of a decision that the third one does not have.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 12s
cluster:
  controllers: 1
  brokers: 4
  config:
    transaction.state.log.num.partitions: 1
    replica.lag.time.max.ms: 20000
topics:
  - { name: accounts, partitions: 2, replicationFactor: 1, replicas: [[4], [3]] }
transfers: { count: 1, accounts: 2, rate: 5, aborts: 0 }
admin:
  - { at: 500ms, reassign: __transaction_state-0, to: [1, 2, 3] }
  - { at: 1500ms, elect: preferred }
faults:
  - { delay-messages: b1, type: EndTxn.request, by: 600ms, at: 3s, for: 400ms }
  - { partition: b3, peers: "b1, b2", at: 3400ms, for: 4s }
  - { kill: t1, at: 4200ms, for: 5s }
  - { stop: b1, at: 4500ms, for: 3s }
  - { stop: b2, at: 5500ms, for: 3s }
