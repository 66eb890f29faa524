name: waiting-restart
description: Three brokers restart in turn. Their networks are so slow that each needs several seconds to catch up.
cluster: { brokers: 3 }
topics: [{ name: orders, partitions: 3, replicationFactor: 3, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10, padding: 10KB }]
capacity:
  brokers: { in: 300KB/s, out: 1MB/s }
faults:
  - { rolling-restart: brokers, at: 2s, when: in sync, for: 10s, by: 1s }
