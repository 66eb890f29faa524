name: stream-output-behind-throttle
description: A throttle keeps the ISR of a stream application's output too small, so the application cannot get through its input.
timeouts: fast
kafka: "3.9"
duration: 6s
converge: 20s
cluster:
  zookeeper: 1
  config:
    offsets.topic.num.partitions: 1
    replica.fetch.wait.max.ms: 250
    max.incremental.fetch.session.cache.slots: 0
    leader.replication.throttled.rate: 100
topics:
  - name: payments
    replicas: [[3]]
  - name: orders
    replicas: [[1, 2]]
    config: { min.insync.replicas: 2, leader.replication.throttled.replicas: "*" }
producers: [{ rate: 20, topics: [payments] }]
streams: { count: 1, from: payments, to: orders, config: { processing.guarantee: at_least_once, max.poll.interval.ms: 10000 } }
faults:
  - { kill: b2, at: 2s, for: 3s }
