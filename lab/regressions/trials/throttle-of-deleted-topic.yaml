name: throttle-of-deleted-topic
description: A restarted follower keeps a deleted topic's throttled replicas, so it pauses its fetches of the new topic and stays behind.
timeouts: fast
kafka: "4.1"
duration: 8s
converge: 20s
cluster:
  zookeeper: 0
  controllers: 1
  config:
    default.replication.factor: 3
    replica.fetch.response.max.bytes: 200
    follower.replication.throttled.rate: 300
topics:
  - name: orders
    replicas: [[1, 2, 3]]
    config: { min.insync.replicas: 2, follower.replication.throttled.replicas: "0:3" }
producers: [{ rate: 100 }]
faults: [{ kill: b3, at: 0ms, for: 5s }]
admin: [{ at: 340ms, delete-topic: orders }]
