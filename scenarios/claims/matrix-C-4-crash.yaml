# npx --no -- trial run scenarios/claims/matrix-C-4-crash.yaml --seed 5
name: matrix-c-4-crash
description: >-
  Crashes lose an acknowledged record (C-4). Shrunk from acks=1, rf=3, min=3, clean elections.
timeouts: fast
duration: 11.5s
topics:
  - name: orders
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - config:
      acks: "1"
    sends:
      - { at: 4380ms, to: orders-0 }
  - config:
      acks: "1"
    sends:
      - { at: 3720ms, to: orders-0 }
      - { at: 4420ms, to: orders-0 }
faults:
  - { fast-restart: b1, at: 3870ms, for: 820ms }
  - { kill: b2, at: 4770ms, for: 720ms }
  - { kill: zk1, at: 5.5s, for: 1s }
  - { kill: zk3, at: 5.5s, for: 1s }
  - { kill: zk3, at: 6.9s, for: 400ms }
  - { kill: b1, at: 8850ms, for: 770ms }
  - { fast-restart: b3, at: 9.5s, for: 1s }
expect:
  outside:
    - C-4
