name: rewind-during-offset-fetch
description: An application seeks to the beginning while its consumer fetches the committed offset.
timeouts: fast
kafka: "3.9"
duration: 14s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    auto.create.topics.enable: false
    log.cleaner.backoff.ms: 500
    offsets.topic.num.partitions: 2
    offsets.topic.segment.bytes: 2000
    offsets.retention.minutes: 1
    offsets.retention.check.interval.ms: 1000
    group.max.size: 2
    group.consumer.session.timeout.ms: 1500
    group.consumer.heartbeat.interval.ms: 400
    group.consumer.regex.refresh.interval.ms: 10000
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ] ]
  - name: payments
    partitions: 3
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ], [ 3, 1, 2 ], [ 1, 2, 3 ] ]
producers:
  - rate: 4
    maxOpen: 100
    config:
      metadata.max.age.ms: 1000
consumers:
  - group: billing
    static: true
    subscribe: regex
    seeks: true
    processing: 10ms
    config:
      max.poll.records: 20
      auto.offset.reset: none
      default.api.timeout.ms: 700
      metadata.max.age.ms: 2000
      session.timeout.ms: 1500
      heartbeat.interval.ms: 400
      max.poll.interval.ms: 1500
      auto.commit.interval.ms: 1200
      partition.assignment.strategy: range
  - group: billing
    subscribe: regex
    seeks: false
    config:
      max.poll.records: 20
      auto.offset.reset: earliest
      metadata.max.age.ms: 2000
      session.timeout.ms: 1500
      heartbeat.interval.ms: 400
      max.poll.interval.ms: 5000
      auto.commit.interval.ms: 400
      partition.assignment.strategy: range
  - group: billing
    subscribe: regex
    seeks: true
    config:
      max.poll.records: 20
      auto.offset.reset: latest
      metadata.max.age.ms: 2000
      session.timeout.ms: 1500
      heartbeat.interval.ms: 400
      max.poll.interval.ms: 1500
      auto.commit.interval.ms: 400
      partition.assignment.strategy: range
  - group: audit
    static: true
    subscribe: regex
    seeks: true
    commit: before
    config:
      max.poll.records: 20
      auto.offset.reset: none
      metadata.max.age.ms: 2000
      session.timeout.ms: 1500
      heartbeat.interval.ms: 400
      max.poll.interval.ms: 1500
      auto.commit.interval.ms: 400
      partition.assignment.strategy: cooperative-sticky
faults:
  - { pause: c1, at: 1.5s, for: 1991ms }
  - { pause: c2, at: 1.5s, for: 1991ms }
  - { pause: c3, at: 1.5s, for: 1991ms }
  - { pause: c4, at: 1.5s, for: 1991ms }
  - {
      delay-messages: "b1, b2, b3",
      at: 2309ms,
      for: 350ms,
      peers: c1,
      type: OffsetCommit.request,
      by: 1464ms
    }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 2609ms,
      for: 1.2s,
      type: OffsetFetch.request,
      times: 4,
      by: 935ms
    }
  - { stop: c1, at: 2659ms, for: 556ms }
  - { stop: c1, at: 4.5s, for: 2.5s }
  - { stop: c2, at: 4.5s, for: 2.5s }
  - { stop: c3, at: 4.5s, for: 2.5s }
  - { stop: c4, at: 4.5s, for: 2.5s }
  - {
      delay-messages: "b1, b2, b3",
      at: 4744ms,
      for: 350ms,
      peers: c2,
      type: Heartbeat.request,
      by: 1802ms
    }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 5044ms,
      for: 1.2s,
      type: SyncGroup.request,
      times: 4,
      by: 1748ms
    }
  - { stop: c2, at: 5094ms, for: 589ms }
  - { clock-jump: b1, at: 5.5s, by: +2m }
  - { clock-jump: b2, at: 5.5s, by: +2m }
  - { clock-jump: b3, at: 5.5s, by: +2m }
  - { partition: c1, at: 7624ms, for: 1685ms }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 8217ms,
      for: 1.2s,
      type: SyncGroup.request,
      times: 4,
      by: 1ms
    }
admin:
  - { at: 6436ms, add-partitions: orders, count: 3 }
  - { at: 2.5s, delete-records: orders-0 }
  - { at: 3.3s, delete-group: audit }
  - { at: 7.6s, delete-topic: payments }
  - { at: 8301ms, create-topic: payments, partitions: 3, config: { min.insync.replicas: 2 } }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
