name: short
description: >-
  Two brokers, and the leader is killed briefly. The shortest trial that can produce either verdict.
timeouts: fast
duration: 500ms
cluster: { zookeeper: 1, brokers: 2 }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 20 }]
faults:
  - { kill: leader(orders-0), at: 250ms, for: 200ms }
