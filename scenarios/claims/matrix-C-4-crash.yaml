# npx --no -- trial run scenarios/claims/matrix-C-4-crash.yaml --seed 5
name: matrix-c-4-crash
description: >-
  Crashes lose an acknowledged record (C-4). Shrunk from acks=1, rf=3, min=3, clean elections.
timeouts: fast
phase: 0
duration: 6s
topics:
  - name: orders
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - config:
      acks: "1"
    sends:
      - { at: 1100ms, to: orders-0 }
faults:
  - { kill: b2, at: 1s, for: 500ms }
  - { kill: b3, at: 1s, for: 500ms }
  - { kill: b1, at: 1200ms, for: 4s }
expect:
  outside:
    - C-4
