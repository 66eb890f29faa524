name: small-segments
description: Kafka 4 rejects a segment size that 3.9 accepts, so the first upgraded server does not start.
kafka: 3.9
timeouts: fast
duration: 1s
converge: 4s
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 5 }]
cluster: { controllers: 1, brokers: 1, config: { log.segment.bytes: 524288 } }
rollout: { patience: 4s, steps: [{ roll: brokers, kafka: 4.4 }] }
