# npx --no -- trial run position-of-deleted-topic --seed 1 --real
name: position-of-deleted-topic
description: >-
  A topic is deleted and recreated while a stream application is paused. Its consumer continues at the old
  position, and skips the first records of the new topic.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 8s
cluster:
  controllers: 1
  config: { auto.create.topics.enable: false }
topics:
  - name: orders
  - name: invoices
producers:
  - { rate: 10, topics: [orders] }
streams: { count: 1, from: orders, to: invoices, config: { session.timeout.ms: 10000 } }
admin:
  - { at: 1500ms, delete-topic: orders }
  - { at: 2s, create-topic: orders, partitions: 1, replicationFactor: 3 }
faults:
  - { pause: s1, at: 1400ms, for: 5s }
