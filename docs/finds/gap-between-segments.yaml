# npx --no -- trial run gap-between-segments --seed 1 --real
name: gap-between-segments
description: >-
  The leader loses power before it has flushed a rolled segment. It recovers with a gap in its log,
  rejoins the ISR, and is elected again.
kafka: 4.4
timeouts: fast
duration: 8s
cluster: { controllers: 1, brokers: 3 }
topics:
  - name: orders
    replicas: [[1, 2, 3]]
    config: { min.insync.replicas: 2, segment.ms: 700 }
producers:
  - config: { acks: all, linger.ms: 0 }
    sends:
      - { at: 200ms, to: orders-0 }
      # These three records fill the segment that is lost.
      - { at: 1100ms, to: orders-0 }
      - { at: 1200ms, to: orders-0 }
      - { at: 1300ms, to: orders-0 }
      # This one rolls that segment, a millisecond before the power fails.
      - { at: 2s, to: orders-0 }
      - { at: 7500ms, to: orders-0 }
faults:
  - { power-off: b1, at: 2001ms, for: 2s, unsynced: lost, torn: never }
admin:
  - { at: 7s, elect: preferred }
