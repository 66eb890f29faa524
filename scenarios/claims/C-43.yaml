# npx --no -- trial run scenarios/claims/C-43.yaml --seed 1
name: c-43
description: >-
  A consumer of a compacted topic sees gaps in the offsets (C-43).
timeouts: fast
duration: 10s
cluster:
  config:
    log.cleaner.backoff.ms: 500
topics:
  - name: accounts
    partitions: 1
    config:
      cleanup.policy: compact
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.bytes: 1000
      min.cleanable.dirty.ratio: 0.2
producers:
  - count: 1
    rate: 20
    keys: 5
    config:
      acks: all
consumers:
  - reassignEvery: 2s
