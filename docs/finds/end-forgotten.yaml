# npx --no -- trial run end-forgotten --seed 1 --real --kafka 3.9
name: end-forgotten
description: >-
  A leader restarts while a transaction's marker is above its high watermark. It then serves that transaction
  to a read_committed consumer.
mode: kraft
kafka: 3.9
timeouts: fast
duration: 10s
cluster:
  controllers: 1
  config: { transaction.state.log.num.partitions: 1 }
topics:
  - { name: accounts, replicationFactor: 2, replicas: [[2, 3]], config: { min.insync.replicas: 2 } }
transfers: { count: 1, rate: 2, aborts: 0 }
consumers:
  - { config: { isolation.level: read_committed } }
faults:
  - { drop-messages: b2, peers: b3, type: Fetch.request, when: transaction(t1) is decided }
  - { kill: b3, when: isr(accounts-0) is 1 }
  - { stop: b2, when: isr(accounts-0) is 1, after: 2s, for: 1s }
