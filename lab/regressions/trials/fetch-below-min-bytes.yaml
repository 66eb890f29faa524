name: fetch-below-min-bytes
description: A follower that may fetch less than replica.fetch.min.bytes waits in every fetch, and takes minutes to catch up.
timeouts: fast
kafka: "4.4"
duration: 6s
converge: 5s
cluster:
  config: { replica.fetch.min.bytes: 200 }
  brokerConfig:
    2: { replica.fetch.max.bytes: 150 }
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ rate: 40, config: { linger.ms: 0 } }]
faults: [{ stop: b2, at: 0s, for: 5s }]
