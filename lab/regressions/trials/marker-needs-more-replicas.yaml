name: marker-needs-more-replicas
description: Before Kafka 3.7, a partition with fewer replicas than min.insync.replicas rejects a transaction's marker.
timeouts: fast
kafka: "2.8"
duration: 4s
converge: 20s
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    config:
      min.insync.replicas: 2
transfers:
  count: 1
  rate: 3
  config:
    transaction.timeout.ms: 1500
admin:
  - { at: 1s, reassign: orders-0, to: [1, 3] }
  - { at: 2s, configure: orders, set: { min.insync.replicas: 3 } }
