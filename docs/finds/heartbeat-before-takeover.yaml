# npx --no -- trial run docs/finds/heartbeat-before-takeover.yaml --seed 1 --real --log full
name: heartbeat-before-takeover
description: >-
  A member takes a partition over while a heartbeat without it is in flight. The coordinator concludes that the
  member has released the partition, and gives it to another member.
kafka: 4.4
timeouts: fast
duration: 14s
cluster:
  controllers: 1
  config: { offsets.topic.num.partitions: 1, group.consumer.assignment.interval.ms: 0 }
topics: [{ name: orders, partitions: 2 }]
producers:
  - sends:
      - { at: 2500ms, to: orders-0 }
      - { at: 2500ms, to: orders-1 }
      - { at: 6800ms, to: orders-0 }
      - { at: 6800ms, to: orders-1 }
consumers:
  - { group: billing, protocol: consumer, commit: async, processing: 4s, config: { max.poll.interval.ms: 30000 } }
  - { group: billing, protocol: consumer }
faults:
  # c1 is assigned both partitions while it processes a record.
  - { stop: c2, at: 3s, for: 2500ms }
  # The first heartbeat after a failed one lists the member's partitions.
  - { drop-messages: c1, type: ConsumerGroupHeartbeat.response, times: 1, at: 4s, for: 500ms }
  - { reset: c1, peers: brokers, at: 4500ms }
  - { delay-messages: brokers, peers: c1, type: ConsumerGroupHeartbeat.request, times: 1, by: 2500ms, at: 4500ms, for: 1s }
