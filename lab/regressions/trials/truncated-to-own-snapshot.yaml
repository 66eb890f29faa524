name: truncated-to-own-snapshot
description: A controller truncates its metadata log to its start offset, which retention had advanced.
timeouts: fast
kafka: "3.9"
duration: 63s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 3
  combined: true
  config:
    metadata.log.max.record.bytes.between.snapshots: 300
    metadata.max.retention.bytes: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 3
    start: 54892ms
    maxOpen: 100
faults:
  - { pause: b3, at: 56.5s, for: 3.6s }
  - { pause: b1, at: 56.5s, for: 3.6s }
admin:
  - { at: 55s, probe: settings }
owed:
  waivers:
    - only-copy-lost
    - disk-lost-records
    - last-replica-lost-records
    - last-known-leader
    - hole-in-log
    - log-replaced
    - members-forgotten
    - transactions-torn
    - unreadable-batch
    - files-unreadable
    - unreadable-metadata
    - duplicate-log
  sends: true
  rereads: true
  outages: true
