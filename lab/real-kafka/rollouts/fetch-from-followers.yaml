name: fetch-from-followers
description: A Java consumer reads from the follower in its rack, while the leader and that follower fail.
clients: java
timeouts: fast
duration: 8s
cluster:
  controllers: 1
  brokers: 3
  racks: [a, b, c]
  config: { replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10 }]
consumers: [{ config: { client.rack: c } }]
faults:
  # The result warns if the consumer sends the follower no such request.
  - { delay-messages: b3, peers: c1, type: Fetch.request, by: 10ms, at: 1s, for: 1s }
  - { kill: b1, at: 2500ms, for: 2s }
  - { kill: b3, at: 6s, for: 500ms }
