name: client-groups
description: >-
  Two members of a group process records and commit automatically, while random faults strike them and
  the brokers.
kafka: 4.4
timeouts: fast
duration: 15s
topics:
  - { name: orders, partitions: 2, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 20 }
consumers:
  - { count: 2, group: billing, processing: 20ms }
nemesis: { kinds: [kill, pause, partition, latency], dataLoss: false, clients: true }
