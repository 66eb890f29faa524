name: starved-without-session
description: A follower without a fetch session lists __consumer_offsets before a recreated topic, and commits fill every response.
timeouts: fast
kafka: "4.2"
duration: 4s
converge: 10s
cluster:
  config:
    auto.create.topics.enable: false
    replica.fetch.min.bytes: 200
    replica.fetch.response.max.bytes: 100
    max.incremental.fetch.session.cache.slots: 0
topics: [{ name: orders, partitions: 3 }]
producers: [{ rate: 4 }]
consumers:
  - { group: billing, commit: auto, pollTimeout: 100ms, config: { auto.commit.interval.ms: 100 } }
admin:
  - { at: 1s, delete-topic: orders }
  - { at: 1500ms, create-topic: orders, partitions: 3 }
faults: [{ stop: b3, at: 2s, for: 100ms }]
