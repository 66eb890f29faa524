name: rot-on-read-replica
description: A consumer reads from the follower in its rack, whose disk has corrupted a batch.
timeouts: fast
duration: 5s
converge: 20s
checkRecovery: true
cluster:
  brokers: 3
  racks: [a, b, c]
  config: { replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector }
topics:
  - { name: orders, replicas: [[1, 2, 3]] }
producers: [{ rate: 10 }]
consumers:
  - { config: { client.rack: c, metadata.max.age.ms: 5000 } }
  - { group: billing, config: { client.rack: c, metadata.max.age.ms: 5000 } }
faults:
  - { pause: "c1, c2", at: 1s, for: 3s }
  - { bit-rot: b3, at: 3s, entries: 20 }
