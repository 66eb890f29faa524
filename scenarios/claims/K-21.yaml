name: k-21
description: >-
  A newly created topic rejects records. Creation succeeds while the topic's leader is not receiving
  metadata (K-21).
timeouts: fast
duration: 18s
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
  - { at: 7s, create-topic: orders, partitions: 3, replicationFactor: 3 }
faults:
  - { delay-messages: b1, peers: controllers, type: FetchMetadata.response, by: 20s, at: 6500ms, for: 3s }
