name: migration
description: >-
  A cluster migrates from ZooKeeper to KRaft. It follows Kafka's documented steps, under a load with a
  consumer group and transactions. It needs --real.
kafka: 3.9
# The load lasts until the last step is complete.
duration: 5s
converge: 60s
cluster:
  zookeeper: 3
  brokers: 3
  config:
    # Kafka's guide provisions a dynamic quorum.
    kraft.version: 1
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    group.initial.rebalance.delay.ms: 0
topics:
  - { name: orders, partitions: 3, config: { min.insync.replicas: 2 } }
  - { name: accounts, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 5, topics: [orders], config: { acks: all } }
consumers:
  - { group: billing, topics: [orders], config: { auto.commit.interval.ms: 1500 } }
transfers: { count: 1, topic: accounts, accounts: 10, rate: 1, aborts: 0 }
rollout:
  controllers: 3
  steps:
    # The group forms and commits offsets before anything changes.
    - { name: baseline, wait: 2s }
    - { name: provision, start: controllers }
    - { name: enable, roll: brokers, mode: migration }
    - { name: copy, until: dual-write }
    - { name: hybrid, wait: 2s }
    - { name: move-brokers, roll: brokers, mode: kraft }
    - { name: verify, until: dual-write }
    # After this step, there is no way back.
    - { name: finalize, roll: controllers, mode: kraft }
    - { name: finalized, until: finalized }
    - { name: retire, retire: zookeeper }
    - { name: soak, wait: 2s }
