name: mixed-truncation
description: >-
  A partial upgrade to KIP-101 still loses data. Brokers 2 and 3 truncate to their high watermark
  when they become followers, while broker 1 uses leader epochs. An old follower truncates records
  that it does not yet know are committed, cannot fetch them again, and is elected. The records are
  lost although three replicas had them and no disk failed (C-16).
timeouts: fast
duration: 30s
cluster:
  brokers: 4
  config:
    auto.leader.rebalance.enable: false
  brokerConfig:
    "2": { feature.truncation: hw, feature.truncationOnFetch: false }
    "3": { feature.truncation: hw, feature.truncationOnFetch: false }
topics:
  - name: orders
    partitions: 4
    replicationFactor: 3
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 100
consumers:
  - count: 1
faults:
  # The followers do not learn that their latest records are committed.
  - { partition: "b1, b4", peers: "b2, b3", direction: out, at: 8s, for: 3s }
  # A broker's shutdown bumps the leader epochs, so the old followers truncate.
  - { stop: b4, at: 8100ms, for: 6s }
  # The leader dies before they can fetch again.
  - { kill: b1, at: 8300ms, for: 6s }
expect:
  outside: [C-16]
