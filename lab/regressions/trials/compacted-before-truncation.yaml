name: compacted-before-truncation
description: A follower truncates to just above a record that it has compacted away, and restarts with a gap at the end of that segment.
timeouts: fast
scaleTcp: true
kafka: "3.9"
phase: 0
duration: 16.5s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  racks:
    - a
    - b
    - c
  config:
    auto.create.topics.enable: false
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    log.cleaner.backoff.ms: 800
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
      segment.ms: 2000
      cleanup.policy: compact
    replicas: [ [ 3, 2, 1 ] ]
producers:
  - rate: 3
    maxOpen: 100
consumers:
  - config:
      client.rack: a
      metadata.max.age.ms: 1000
faults:
  - {
      delay-messages: "zk1, b1, b2, b3, p1, c1",
      at: 1s,
      for: 14.5s,
      type: Fetch.request,
      rate: 50%,
      by: 61ms
    }
  - { stop: b1, at: 1s, for: 600ms }
  - { stop: b3, at: 5000ms, for: 5s }
  - { kill: b2, at: 8.5s, for: 3s }
  - { kill: b1, at: 9.5s, for: 1s }
  - { stop: b1, at: 13000ms, for: 100ms }
