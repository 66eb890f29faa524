name: streams-group
description: "Kafka Streams with group.protocol=streams counts each record exactly once. Run it with --real."
kafka: 4.4
timeouts: fast
duration: 15s
cluster:
  controllers: 3
  config:
    min.insync.replicas: 2
    metadata.max.idle.interval.ms: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
topics:
  - { name: orders, partitions: 2 }
  - { name: done, partitions: 2 }
producers:
  - { topics: [orders], rate: 5, keys: 4 }
apps:
  - { module: ./target/relay.jar, count: 2, args: [streams-group] }
checks: [./counted-once.js]
faults:
  - { kill: any(brokers), at: 7s, for: 3s }
nemesis:
  kinds: [kill, pause, partition, reset]
  intensity: low
  clients: true
maintenance:
  operations: [0, 2]
  kinds: [reassign, elect, bounce]
