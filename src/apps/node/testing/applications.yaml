name: applications
description: Two libraries side by side, each killed and started again.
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
