# npx --no -- trial run scenarios/claims/C-4-orderly.yaml --seed 3
name: c-4-orderly
description: >-
  A graceful leader change loses records written with acks=1 (C-4).
timeouts: fast
duration: 4.5s
topics:
  - name: orders
    partitions: 2
    replicas: [ [ 1, 2, 3 ], [ 2, 3, 1 ] ]
producers:
  - config:
      acks: "1"
    sends:
      - { at: 2620ms, to: orders-0 }
      - { at: 2660ms, to: orders-1 }
      - { at: 2670ms, to: orders-0 }
      - { at: 2710ms, to: orders-1 }
      - { at: 2720ms, to: orders-0 }
      - { at: 2810ms, to: orders-0 }
      - { at: 2910ms, to: orders-0 }
faults:
  - { stop: b1, at: 2.8s, for: 600ms }
  - { stop: b3, at: 2.8s, for: 600ms }
expect:
  outside:
    - C-4
