name: applications
description: >-
  Two applications with different client libraries are killed and restarted.
duration: 8s
topics:
  - { name: orders, partitions: 2 }
  - { name: charges, partitions: 2 }
producers:
  - { topics: [orders], rate: 10 }
apps:
  - { module: ./relay.cjs, count: 2 }
  - { module: ./streams.mjs }
faults:
  - { kill: relay1, at: 4s, for: 1s }
  - { kill: streams1, at: 5s, for: 1s }
