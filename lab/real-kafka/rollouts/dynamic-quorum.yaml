name: dynamic-quorum
description: A static quorum becomes a dynamic one, whose level is stored in a control record.
kafka: 4.4
timeouts: fast
duration: 1s
converge: 4s
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 5 }]
cluster: { controllers: 1, brokers: 1 }
rollout: { patience: 4s, steps: [{ features: { kraft.version: 1 } }] }
