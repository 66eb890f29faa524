name: no-data-loss
description: >-
  All faults that lose no stored data. These are crashes, pauses, partitions, slow networks, expired
  sessions and clock errors.
timeouts: fast
duration: 30s
topics:
  - name: orders
    partitions: 2
    replicationFactor: 3
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - count: 2
    rate: 20
    config:
      acks: all
consumers:
  - count: 1
    reassignEvery: 5s
nemesis:
  kinds: [kill, fast-restart, pause, partition, clog, latency, loss, session-expiry, clock-offset, clock-drift, clock-jump]
  intensity: { pick: [medium, high] }
  dataLoss: false
