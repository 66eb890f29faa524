name: rot-cut-before-crash
description: Recovery cuts a corrupt log, and the broker crashes before it has opened that log.
timeouts: fast
kafka: "3.9"
phase: 0
duration: 6s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    log.flush.interval.ms: 9007199254740991
    log.flush.scheduler.interval.ms: 200
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [[3, 1, 2]]
producers:
  - config:
      acks: all
    sends:
      - { at: 100ms, to: orders-0 }
      - { at: 300ms, to: orders-0 }
      - { at: 400ms, to: orders-0 }
      - { at: 450ms, to: orders-0 }
      - { at: 500ms, to: orders-0 }
      - { at: 650ms, to: orders-0 }
      - { at: 700ms, to: orders-0 }
faults:
  - { power-off: b2, at: 1.4s, for: 300ms }
  - { bit-rot: b3, at: 1.8s, entries: 5 }
  - { kill: b3, at: 2s, for: 1s }
  - { crash-point: b3, at: 2.8s, for: 800ms, nth: 3 }
admin:
  - { at: 1350ms, reassign: orders-0, to: [3, 2] }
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
