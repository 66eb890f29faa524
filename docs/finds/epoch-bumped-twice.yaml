# npx --no -- trial run epoch-bumped-twice --seed 1 --real --kafka 4.0
name: epoch-bumped-twice
description: >-
  A transactional producer restarts in the middle of a transaction. Kafka 4.0.0 bumps its epoch twice when it
  aborts that transaction.
mode: kraft
kafka: 4.0
timeouts: fast
duration: 4s
cluster:
  controllers: 1
  config: { transaction.state.log.num.partitions: 1 }
topics:
  - name: accounts
transfers: { count: 1, rate: 4 }
faults:
  - { kill: t1, when: transaction(t1) grows, for: 200ms }
