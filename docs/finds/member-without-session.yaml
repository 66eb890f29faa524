# npx --no -- trial run member-without-session --seed 1 --real
name: member-without-session
description: >-
  A classic member joins a consumer group while the coordinator's followers are slow. Its join times out and
  is replicated later. The member has died by then, and never expires.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 10s
converge: 15s
cluster:
  controllers: 1
  config:
    offsets.topic.num.partitions: 1
    offsets.commit.timeout.ms: 1000
    replica.lag.time.max.ms: 10000
topics:
  - { name: orders, partitions: 3 }
producers:
  - rate: 10
consumers:
  - { group: billing, protocol: consumer }
  - { group: billing, protocol: classic }
faults:
  - { kill: c2, at: 0s, for: 4100ms }
  - { clog: coordinator(billing), peers: brokers, at: 4s, for: 2500ms }
  - { kill: c2, at: 4800ms, for: 2s }
