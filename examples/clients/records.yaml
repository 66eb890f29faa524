name: client-records
description: >-
  A producer and a consumer work through random faults of brokers and of the network. No disk loses
  data, so whatever is lost, duplicated or reordered is due to the client.
kafka: 4.4
timeouts: fast
duration: 15s
topics:
  - { name: orders, partitions: 2, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 20 }
consumers:
  - { count: 1 }
nemesis: { kinds: [kill, pause, partition, latency], dataLoss: false }
