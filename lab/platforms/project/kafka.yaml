name: kafka
description: A cluster that is small enough for an emulator keeps its records.
duration: 3s
cluster: { brokers: 1, controllers: 1 }
topics:
  - { name: orders, partitions: 1, replicationFactor: 1 }
producers:
  - { topics: [orders], rate: 10 }
