name: streams-output-deleted
description: Stream members keep starting over because their output topic is gone, so one always has sends in flight.
timeouts: fast
kafka: "4.4"
duration: 6s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 1
  config:
    auto.create.topics.enable: false
topics:
  - name: orders
  - { name: payments, partitions: 2 }
producers:
  - { rate: 2, topics: [ payments ] }
admin:
  - { at: 2s, delete-topic: orders }
streams:
  count: 2
  from: payments
  to: orders
  config:
    processing.guarantee: at_least_once
    commit.interval.ms: 500
