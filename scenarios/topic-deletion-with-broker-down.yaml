name: topic-deletion-with-broker-down
description: >-
  A topic is deleted while one of its replicas is down. The other replicas delete their logs. The
  deletion survives a controller failover and completes when the broker returns. A new topic with
  the same name gets a new ID and starts at epoch 0 (C-28).
timeouts: fast
duration: 60s
cluster:
  brokers: 4
  config:
    auto.create.topics.enable: false
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
  - name: doomed
    partitions: 1
    replicas: [[1, 2, 3]]
producers:
  - rate: 30
consumers:
  - count: 1
admin:
  - { at: 12s, delete-topic: doomed }
  - { at: 45s, create-topic: doomed, partitions: 1 }
faults:
  - { kill: b3, at: 5s, for: 25s }
  - { kill: controller, at: 18s, for: 15s }
