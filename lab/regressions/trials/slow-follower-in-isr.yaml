name: slow-follower-in-isr
description: A leader holds every fetch of its follower, which stays far behind and yet keeps rejoining the ISR.
timeouts: fast
kafka: "4.1"
duration: 10s
converge: 20s
cluster:
  controllers: 1
  brokers: 2
  config:
    min.insync.replicas: 2
    replica.lag.time.max.ms: 1000
    replica.fetch.min.bytes: 200
    replica.fetch.wait.max.ms: 250
    replica.fetch.max.bytes: 150
topics:
  - { name: orders, partitions: 1, replicationFactor: 2 }
producers:
  - { rate: 30, config: { acks: "1", enable.idempotence: false, linger.ms: 0 } }
consumers: []
