name: committed-offset-missing
description: >-
  A former coordinator acknowledges a commit after its successor has removed that offset with its topic.
timeouts: fast
phase: 0
duration: 13s
converge: 1m
cluster:
  brokers: 5
  racks:
    - a
    - b
    - c
  config:
    zookeeper.max.in.flight.requests: 1
    eligible.leader.replicas.enable: false
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    log.flush.interval.messages: 1
    offsets.topic.num.partitions: 5
  zookeeperConfig:
    syncLimit: 8
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
    replicas: [ [ 1, 3, 5 ] ]
  - name: payments
    config:
      min.insync.replicas: 2
    replicas: [ [ 4, 5, 3 ] ]
producers:
  - config:
      acks: "1"
      enable.idempotence: false
      retries: 1
      max.in.flight.requests.per.connection: 5
    sends:
      - { at: 9360ms, to: payments-0 }
      - { at: 9760ms, to: payments-0 }
consumers:
  - config:
      isolation.level: read_uncommitted
  - config:
      isolation.level: read_uncommitted
  - group: billing
    assignor: range
    commit: after
    processing: 10ms
    config:
      isolation.level: read_uncommitted
      client.rack: a
  - group: billing
    assignor: range
    commit: after
    processing: 10ms
    config:
      isolation.level: read_uncommitted
faults:
  - { latency: b3, at: 0ms, for: 3s, direction: out, by: 200ms }
  - { partition: b1, at: 1s, for: 3s, peers: "b2, b3, b4, b5" }
  - { clog: b4, at: 5s, for: 2s }
  - { session-expiry: b2, at: 5s, for: 2s }
  - { power-off: b4, at: 5.4s, for: 400ms }
  - { stop: b4, at: 5850ms, for: 650ms }
  - { latency: b3, at: 7.2s, for: 3.1s, direction: in, by: 50ms }
  - { latency: zk1, at: 7s, for: 3s, direction: out, by: 200ms }
  - { power-off: zk3, at: 7390ms, for: 610ms }
  - { stop: b3, at: 9.1s, for: 1.5s }
admin:
  - { at: 8350ms, delete-topic: orders }
