name: hole-below-start
description: A follower has a hole below the log start offset.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 12s
converge: 1m
checkRecovery: true
cluster: { controllers: 1 }
topics:
  - name: orders
    replicas: [[1, 2, 3]]
    config: { min.insync.replicas: 2, segment.ms: 700 }
producers:
  - config: { acks: all, linger.ms: 0 }
    sends:
      - { at: 200ms, to: orders-0 }
      # These records fill the segment that b2 loses, and the next one rolls it.
      - { at: 1100ms, to: orders-0 }
      - { at: 1200ms, to: orders-0 }
      - { at: 2s, to: orders-0 }
      - { at: 6s, to: orders-0 }
      - { at: 11s, to: orders-0 }
consumers:
  - {}
faults:
  - { power-off: b2, at: 2002000us, for: 2s, unsynced: lost, torn: never }
  - { kill: b2, at: 9s, for: 200ms }
admin:
  - { at: 8s, delete-records: orders-0 }
