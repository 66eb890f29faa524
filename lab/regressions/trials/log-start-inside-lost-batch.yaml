name: log-start-inside-lost-batch
description: The last in-sync replica loses a batch whose first record an operator has deleted.
timeouts: fast
kafka: "3.9"
duration: 8s
converge: 1m
cluster:
  zookeeper: 1
  config:
    log.initial.task.delay.ms: 200
    log.flush.start.offset.checkpoint.interval.ms: 200
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [[3, 2]]
producers:
  - config:
      acks: all
      linger.ms: 300
    sends:
      - { at: 100ms, to: orders-0 }
      - { at: 100ms, to: orders-0 }
      - { at: 100ms, to: orders-0 }
faults:
  - { kill: b2, at: 2s, for: 5s }
  - { bit-rot: b3, at: 4500ms, entries: 5 }
  - { kill: b3, at: 5s, for: 500ms }
admin:
  - { at: 1500ms, delete-records: orders-0, before: 1 }
owed:
  waivers: [disk-lost-records, last-replica-lost-records, unreadable-batch]
