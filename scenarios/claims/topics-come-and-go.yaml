name: topics-come-and-go
description: >-
  A topic is deleted and recreated under load while brokers restart.
timeouts: fast
duration: 25s
cluster:
  controllers: 3
  brokers: 4
  config:
    auto.create.topics.enable: false
topics:
  - name: orders
    partitions: 2
    replicationFactor: 3
    config:
      min.insync.replicas: 2
producers:
  - rate: 40
consumers:
  - count: 1
admin:
  - { at: 6s, delete-topic: orders }
  - { at: 8s, create-topic: orders, partitions: 2, replicationFactor: 3, config: { min.insync.replicas: 2 } }
faults:
  - { kill: any(brokers), at: { pick: [4s, 5950ms, 7s] }, for: { pick: [1s, 5s] } }
  - { partition: any(brokers), peers: controllers, at: { pick: [5s, 7900ms, 15s] }, for: 3s }
