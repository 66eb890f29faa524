name: log-dir-failure
description: >-
  One of a leader's two log directories fails. The broker keeps running, returns KAFKA_STORAGE_ERROR
  for the affected partitions, and reports them to the controller, which elects new leaders. Its
  other partitions do not move.
timeouts: fast
duration: 40s
cluster:
  config:
    log.dirs: data1,data2
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 40
consumers:
  - count: 1
faults:
  - { io-error: leader(orders-0), directory: data1, at: 8s, for: 15s }
  - { fast-restart: b1, at: 30s }
  - { fast-restart: b2, at: 31s }
  - { fast-restart: b3, at: 32s }
