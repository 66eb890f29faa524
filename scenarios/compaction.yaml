name: compaction
description: >-
  Compaction keeps each key's latest committed value while brokers fail. The topic has few keys,
  small segments and an aggressive cleaner. Each replica compacts independently, and a returning
  follower replicates a log with gaps (C-43, C-44).
timeouts: fast
duration: 40s
cluster:
  config:
    log.cleaner.backoff.ms: 1000
topics:
  - name: accounts
    partitions: 2
    config:
      cleanup.policy: compact
      min.insync.replicas: 2
      segment.bytes: 2000
      min.cleanable.dirty.ratio: 0.3
producers:
  - count: 2
    rate: 40
    keys: 8
consumers:
  - count: 1
nemesis:
  kinds: [kill, power-off, pause, clog, fast-restart]
faults:
  - kill: any(followers(accounts-0))
    at: 8s
    for: 15s
