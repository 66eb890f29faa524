# npx --no -- trial run hint-of-deleted-topic --seed 7 --real
name: hint-of-deleted-topic
description: >-
  A Produce response that names a new leader is delayed until the topic has been recreated. The producer
  takes the hint, and ignores the new topic's lower leader epoch.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 10s
converge: 10s
cluster:
  controllers: 1
  config: { auto.create.topics.enable: false }
topics:
  - { name: orders, replicationFactor: 2, replicas: [[2, 3]] }
  - { name: audit, replicationFactor: 1, replicas: [[1]] }
producers:
  - rate: 10
    config:
      metadata.max.age.ms: 500
      request.timeout.ms: 10000
      delivery.timeout.ms: 11000
      max.in.flight.requests.per.connection: 1
admin:
  - { at: 500ms, reassign: orders-0, to: [3, 2] }
  - { at: 1500ms, elect: preferred }
  - { at: 3s, delete-topic: orders }
  - { at: 3500ms, create-topic: orders, partitions: 1, replicationFactor: 1 }
faults:
  - { delay-messages: b2, type: Produce.request, by: 1s, at: 1s, for: 1s, times: 1 }
  - { delay-messages: p1, peers: b2, type: Produce.response, by: 3s, at: 1500ms, for: 2s, times: 1 }
