name: throttle-spent-on-empty-responses
description: Without fetch sessions, the empty responses to three followers use up their leader's throttle.
timeouts: fast
kafka: "4.4"
duration: 6s
converge: 30s
cluster:
  brokers: 4
  config:
    replica.fetch.wait.max.ms: 250
    max.incremental.fetch.session.cache.slots: 0
    leader.replication.throttled.rate: 1000
topics:
  - name: orders
    replicas: [[1, 2, 3, 4], [1, 2, 3, 4]]
    config: { leader.replication.throttled.replicas: "*" }
producers: [{ rate: 5 }]
faults: [{ stop: b4, at: 0s, for: 5s }]
