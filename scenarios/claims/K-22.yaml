name: k-22
description: >-
  A topic is deleted and recreated while one of its brokers is down (K-22).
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
  - { at: 6s, delete-topic: orders }
  - { at: 7s, create-topic: orders, partitions: 1, replicationFactor: 2 }
faults:
  - { kill: b3, at: 4s, for: 8s }
