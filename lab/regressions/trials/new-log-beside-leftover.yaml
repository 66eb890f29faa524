name: new-log-beside-leftover
description: >-
  Brokers keep a replica of a deleted, compacted topic. A client creates the topic again with the defaults,
  and those brokers get another of its partitions, which they must not compact.
timeouts: fast
kafka: "3.9"
duration: 6s
converge: 10s
cluster:
  zookeeper: 1
  brokers: 4
  config: { default.replication.factor: 3, num.partitions: 2, log.cleaner.backoff.ms: 800 }
topics:
  - name: orders
    config: { min.insync.replicas: 2, cleanup.policy: "compact,delete", max.compaction.lag.ms: 1000 }
    replicas: [[2, 3, 4]]
producers: [{ rate: 10, maxOpen: 100 }]
faults:
  - { stop: b2, at: 0ms, for: 1s }
admin:
  - { at: 1s, reassign: orders-0, to: [3, 1, 2] }
  - { at: 1s, delete-topic: orders }
  - { at: 1s, create-topic: orders, partitions: 1, replicationFactor: 3 }
