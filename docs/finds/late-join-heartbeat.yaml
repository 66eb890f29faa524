# npx --no -- trial run docs/finds/late-join-heartbeat.yaml --seed 1
name: late-join-heartbeat
description: >-
  A copy of the heartbeat with which a member joined a consumer group arrives late. The coordinator concludes
  that the member owns nothing, and gives one of its partitions to another member.
kafka: 4.4
timeouts: fast
duration: 16s
cluster:
  controllers: 1
  config:
    offsets.topic.num.partitions: 1
    group.consumer.assignment.interval.ms: 0
    group.consumer.heartbeat.interval.ms: 3000
    group.consumer.session.timeout.ms: 10000
topics: [{ name: orders, partitions: 2 }, { name: payments }]
producers: [{ rate: 10, keys: 0, topics: [orders] }]
consumers:
  - { group: billing, protocol: consumer, topics: [payments] }
  - { count: 2, group: billing, protocol: consumer, topics: [orders] }
faults:
  - { kill: c2, at: 0s, for: 3s }
  - { kill: c3, at: 0s, for: 4s }
  - { duplicate-messages: brokers, peers: c2, type: ConsumerGroupHeartbeat.request, times: 1, by: 2s, at: 2900ms, for: 1s }
  - { delay-messages: brokers, peers: c2, type: ConsumerGroupHeartbeat.request, times: 1, by: 1500ms, at: 5500ms, for: 2s }
