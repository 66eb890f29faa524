name: group-keeps-rebalancing
description: >-
  A cooperative member is expelled but keeps its partitions. A new coordinator knows only another assignor,
  and rejects each of its joins.
timeouts: fast
kafka: "4.4"
duration: 19s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    min.insync.replicas: 2
    offsets.topic.num.partitions: 2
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
consumers:
  - group: billing
    subscribe: regex
    seeks: true
    commit: async
    config:
      auto.offset.reset: none
  - group: audit
    static: true
    subscribe: names
    seeks: false
    processing: 10ms
    config:
      auto.offset.reset: earliest
      metadata.max.age.ms: 2000
      session.timeout.ms: 1500
      heartbeat.interval.ms: 400
      partition.assignment.strategy: cooperative-sticky
  - group: audit
    subscribe: names
    migrates: true
    seeks: false
    commit: before
    processing: 10ms
    config:
      auto.offset.reset: by_duration:PT2S
      group.protocol: consumer
faults:
  - { kill: b2, at: 100ms, for: 812ms }
  - { kill: c3, at: 475ms, for: 162ms }
  - { stop: c2, at: 9.1s, for: 2.2s }
  - { stop: c3, at: 9.1s, for: 2.2s }
  - { stop: b3, at: 11.1s, for: 300ms }
  - { kill: b2, at: 12174ms, for: 1449ms }
  - { delay-messages: "b1, b2, b3", at: 15.1s, for: 1.5s, type: JoinGroup.request, by: 1779ms }
  - { stop: b2, at: 15.1s, for: 100ms }
  - { stop: c3, at: 15.2s, for: 300ms }
admin:
  - { at: 2142ms, add-partitions: orders, count: 3 }
  - { at: 6.2s, add-partitions: orders, count: 5 }
  - { at: 14.7s, elect: preferred }
  - { at: 17.3s, elect: preferred }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
