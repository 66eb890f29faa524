name: compacted
description: >-
  A compacted topic under all faults that lose no stored data. It has few keys and an aggressive
  cleaner.
timeouts: fast
duration: 30s
cluster:
  config:
    log.cleaner.backoff.ms: 500
topics:
  - name: accounts
    partitions: 2
    config:
      cleanup.policy: compact
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.bytes: 1000
      min.cleanable.dirty.ratio: 0.2
producers:
  - count: 2
    rate: 20
    keys: 5
    config:
      acks: all
      batch.size: 800 # A batch must fit in one segment.
consumers:
  - count: 1
    reassignEvery: 5s
nemesis:
  kinds: [kill, fast-restart, pause, partition, clog, latency, loss, session-expiry, clock-offset, clock-drift, clock-jump]
  intensity: { pick: [medium, high] }
  dataLoss: false
