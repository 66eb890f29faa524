name: k-23
description: >-
  A delayed produce request for a deleted topic is appended to the recreated topic (K-23).
timeouts: fast
duration: 15s
cluster:
  controllers: 3
  config:
    auto.create.topics.enable: false
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 5s, delete-topic: orders }
  - { at: 5500ms, create-topic: orders, partitions: 1, replicationFactor: 3 }
faults:
  - { delay-messages: brokers, peers: clients, type: Produce.request, by: 1500ms, at: 4950ms, for: 100ms }
