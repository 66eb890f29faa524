name: stream-needs-more-replicas
description: A stream application cannot restart while its output has too few replicas for the marker of its last transaction.
timeouts: fast
kafka: "2.8"
duration: 3s
converge: 10s
cluster:
  zookeeper: 1
  config:
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - { name: orders, config: { min.insync.replicas: 2 } }
  - { name: payments, config: { min.insync.replicas: 2 } }
producers: [{ rate: 10, topics: [payments] }]
streams: { count: 1, from: payments, to: orders }
admin:
  - { at: 1s, reassign: orders-0, to: [1, 3] }
  - { at: 2s, configure: orders, set: { min.insync.replicas: 3 } }
