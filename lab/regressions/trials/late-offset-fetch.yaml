name: late-offset-fetch
description: A delayed OffsetFetch request gets a newer offset than the position that its consumer already has.
timeouts: fast
kafka: "3.9"
duration: 14s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ] ]
producers:
  - rate: 4
    maxOpen: 100
consumers:
  - group: billing
    static: true
    subscribe: names
    seeks: false
    config:
      auto.offset.reset: earliest
      session.timeout.ms: 1500
      partition.assignment.strategy: roundrobin
  - group: billing
    subscribe: regex
    seeks: false
    commit: before
    processing: 10ms
    config:
      auto.offset.reset: earliest
      metadata.max.age.ms: 2000
      partition.assignment.strategy: roundrobin
    topics:
      - orders
faults:
  - { delay-messages: "b1, b2, b3", at: 6s, for: 1s, type: OffsetFetch.request, times: 4, by: 2081ms }
  - { stop: c1, at: 6s, for: 500ms }
  - { partition: c1, at: 8.4s, for: 2.9s }
admin:
  - { at: 100ms, add-partitions: orders, count: 3 }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
