name: paused-coordinator-reports
description: A classic member's join times out at the new coordinator, and the paused old one then wakes up.
timeouts: fast
kafka: "4.4"
duration: 7s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    auto.create.topics.enable: false
    offsets.topic.num.partitions: 2
    offsets.retention.minutes: 1
    offsets.retention.check.interval.ms: 1000
    group.consumer.session.timeout.ms: 1500
    group.consumer.heartbeat.interval.ms: 400
topics:
  - name: payments
producers:
  - rate: 4
consumers:
  - group: billing
    static: true
    subscribe: pattern
    migrates: false
    seeks: true
    commit: async
    processing: 10ms
    config:
      group.protocol: consumer
      max.poll.interval.ms: 1500
      auto.commit.interval.ms: 400
  - group: billing
    subscribe: regex
    migrates: true
    seeks: false
    commit: async
    config:
      group.protocol: consumer
      max.poll.interval.ms: 1500
      auto.commit.interval.ms: 1200
    topics:
      - payments
faults:
  - { partition: c2, at: 1433328us, for: 1239ms }
  - { pause: b3, at: 2590715us, for: 2.5s }
  - {
      delay-messages: b1,
      at: 4091328us,
      for: 1.5s,
      peers: "b1, b2, b3",
      type: Fetch.request,
      by: 493ms
    }
  - { kill: c2, at: 4391328us, for: 50ms }
  - { kill: c2, at: 4875328us, for: 50ms }
