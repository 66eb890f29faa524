# npx --no -- trial run scenarios/claims/C-44.yaml --seed 1
name: c-44
description: >-
  An acknowledged record is compacted away before any consumer reads it (C-44).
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
