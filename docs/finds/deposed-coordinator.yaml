# npx --no -- trial run deposed-coordinator --seed 1 --real
name: deposed-coordinator
description: >-
  A coordinator that receives no metadata is replaced. A static member restarts and joins its successor, then
  reaches only the former coordinator, which fences it.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 12s
cluster:
  controllers: 1
  config: { offsets.topic.num.partitions: 1 }
topics:
  - name: orders
producers:
  - rate: 5
consumers:
  - group: billing
    static: true
    config:
      session.timeout.ms: 30000
      socket.connection.setup.timeout.ms: 300
      socket.connection.setup.timeout.max.ms: 300
faults:
  - { drop-messages: coordinator(billing), type: FetchMetadata.response, at: 2s }
  - { partition: coordinator(billing), peers: controllers, at: 2s, for: 2s }
  - { partition: coordinator(billing), peers: c1, at: 2s, for: 7s }
  - { kill: c1, at: 2s, for: 3s }
  - { kill: isr(__consumer_offsets-0), at: 9s }
