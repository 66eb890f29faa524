# npx --no -- trial run scenarios/claims/C-1-gap.yaml --seed 1
name: c-1-gap
description: >-
  One broker loses power just after a segment has rolled, recovers with a gap in its log, and leads
  again (C-1).
timeouts: fast
duration: 8s
cluster: { zookeeper: 1 }
topics:
  - name: orders
    replicas: [[1, 2, 3]]
    config: { min.insync.replicas: 2, segment.ms: 700 }
producers:
  - config: { acks: all, linger.ms: 0 }
    sends:
      - { at: 200ms, to: orders-0 }
      - { at: 1100ms, to: orders-0 }
      - { at: 1200ms, to: orders-0 }
      - { at: 1300ms, to: orders-0 }
      - { at: 2s, to: orders-0 }
      - { at: 7500ms, to: orders-0 }
faults:
  - { power-off: b1, at: 2001ms, for: 2s, unsynced: lost, torn: never }
admin:
  - { at: 7s, elect: preferred }
expect:
  outside:
    - C-1
