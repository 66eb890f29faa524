name: heartbeat-while-joining
description: A delayed heartbeat reaches the coordinator while its member waits for a long rebalance.
timeouts: fast
kafka: "3.9"
duration: 16s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    auto.create.topics.enable: false
    min.insync.replicas: 2
    replica.lag.time.max.ms: 1000
    log.cleaner.backoff.ms: 500
    offsets.topic.num.partitions: 1
    offsets.topic.segment.bytes: 2000
    offsets.retention.minutes: 1
    offsets.retention.check.interval.ms: 1000
    group.consumer.session.timeout.ms: 1500
    group.consumer.heartbeat.interval.ms: 400
    group.consumer.regex.refresh.interval.ms: 10000
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
producers:
  - rate: 4
    maxOpen: 100
    config:
      metadata.max.age.ms: 1000
consumers:
  - group: billing
    subscribe: regex
    seeks: false
    commit: after
    processing: 10ms
    config:
      max.poll.records: 20
      auto.offset.reset: earliest
      metadata.max.age.ms: 2000
      session.timeout.ms: 1500
      heartbeat.interval.ms: 400
      max.poll.interval.ms: 5000
      auto.commit.interval.ms: 400
      partition.assignment.strategy: sticky
  - group: audit
    subscribe: names
    seeks: false
    processing: 10ms
    config:
      max.poll.records: 20
      auto.offset.reset: earliest
      metadata.max.age.ms: 2000
      session.timeout.ms: 1500
      heartbeat.interval.ms: 400
      max.poll.interval.ms: 1500
      auto.commit.interval.ms: 1200
      partition.assignment.strategy: roundrobin
  - group: audit
    static: true
    subscribe: names
    seeks: false
    config:
      max.poll.records: 20
      auto.offset.reset: latest
      metadata.max.age.ms: 2000
      session.timeout.ms: 1500
      heartbeat.interval.ms: 400
      max.poll.interval.ms: 5000
      auto.commit.interval.ms: 400
      partition.assignment.strategy: roundrobin
faults:
  - { kill: b2, at: 1866ms, for: 2310ms }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 2007ms,
      for: 1.2s,
      type: OffsetCommit.request,
      times: 4,
      by: 1ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, p1, c1, c2, c3, operator",
      at: 2007ms,
      for: 1.5s,
      type: OffsetCommit.request,
      by: 511ms
    }
  - {
      duplicate-messages: "zk1, b1, b2, b3, p1, c1, c2, c3, operator",
      at: 4.5s,
      for: 1924ms,
      type: SyncGroup.response,
      times: 5,
      by: 2434ms
    }
  - { kill: c1, at: 4550ms, for: 2280ms }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 5683ms,
      for: 1.2s,
      type: OffsetFetch.request,
      times: 4,
      by: 2ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, p1, c1, c2, c3, operator",
      at: 5683ms,
      for: 1.5s,
      type: OffsetCommit.response,
      by: 350ms
    }
  - { stop: c2, at: 5733ms, for: 517ms }
  - { kill: c1, at: 7843ms, for: 1817ms }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 8578ms,
      for: 1.2s,
      type: Heartbeat.request,
      times: 4,
      by: 2164ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, p1, c1, c2, c3, operator",
      at: 8578ms,
      for: 1.5s,
      type: OffsetCommit.request,
      by: 379ms
    }
  - { kill: b1, at: 10.5s, for: 1408ms }
  - {
      delay-messages: "b1, b2, b3",
      at: 11372ms,
      for: 350ms,
      peers: c2,
      type: Heartbeat.request,
      by: 1161ms
    }
  - {
      duplicate-messages: "b1, b2, b3",
      at: 11672ms,
      for: 1.2s,
      type: JoinGroup.request,
      times: 4,
      by: 918ms
    }
  - { stop: c2, at: 11722ms, for: 132ms }
  - { kill: c1, at: 12975726us, for: 1128ms }
admin:
  - { at: 5245ms, add-partitions: orders, count: 3 }
  - { at: 4.1s, elect: preferred }
  - { at: 7.6s, add-partitions: orders, count: 5 }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
