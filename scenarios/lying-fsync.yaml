name: lying-fsync
description: >-
  Disks that ignore fsync defeat flush.messages=1. Two of three disks report syncs that they did not
  perform. All three brokers then lose power, so acknowledged records survive on at most one disk
  (C-11, C-1a).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config: { min.insync.replicas: 2, flush.messages: 1 }
producers:
  - rate: 25
consumers:
  - count: 1
faults:
  - { lying-fsync: "some(2, brokers)", at: 3s, for: 20s }
  - { power-off: brokers, at: 10s, for: 3s, unsynced: lost }
