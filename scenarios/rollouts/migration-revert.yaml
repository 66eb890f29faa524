name: migration-revert
description: >-
  A migration to KRaft is reverted. All brokers run in KRaft mode before they return to ZooKeeper.
  It needs --real.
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
    - { name: move-brokers, roll: brokers, mode: kraft }
    - { name: move-back, roll: brokers, mode: migration }
    - { name: verify, until: dual-write }
    - { name: deprovision, retire: controllers }
    # The epoch must exceed the quorum's, or the next controller cannot change leaders (KAFKA-20488).
    - { name: raise-epoch, set-znode: /controller_epoch, data: "1000" }
    - { name: elect, delete-znode: /controller }
    - { name: forget, delete-znode: /migration }
    - { name: disable, roll: brokers, mode: zookeeper }
