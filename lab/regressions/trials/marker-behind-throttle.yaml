name: marker-behind-throttle
description: A throttle keeps the ISR too small for a transaction's marker, so committed records after its start cannot be read.
timeouts: fast
kafka: "3.9"
duration: 6s
converge: 20s
cluster:
  zookeeper: 1
  config:
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    replica.fetch.wait.max.ms: 250
    max.incremental.fetch.session.cache.slots: 0
    leader.replication.throttled.rate: 100
topics:
  - name: orders
    replicas: [[1, 2]]
    config: { min.insync.replicas: 2, leader.replication.throttled.replicas: "*" }
producers: [{ rate: 20 }]
transfers: { count: 1, rate: 10, config: { transaction.timeout.ms: 1500 } }
faults:
  - { delay-messages: brokers, type: EndTxn.request, by: 1s, at: 1s, for: 2s }
  - { kill: b2, at: 2s, for: 3s }
