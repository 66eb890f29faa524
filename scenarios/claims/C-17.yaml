# npx --no -- trial run scenarios/claims/C-17.yaml --seed 4
name: c-17
description: >-
  Two replicas diverge below their high watermarks (C-17).
timeouts: fast
phase: 0
duration: 11s
cluster:
  config:
    feature.truncation: hw
topics:
  - name: orders
    partitions: 2
    replicas: [ [ 3, 2, 1 ], [ 1, 3, 2 ] ]
producers:
  - sends:
      - { at: 2768ms, to: orders-0 }
      - { at: 2918ms, to: orders-0 }
      - { at: 3368ms, to: orders-0 }
      - { at: 3568ms, to: orders-0 }
  - sends:
      - { at: 2546ms, to: orders-1 }
      - { at: 2596ms, to: orders-0 }
      - { at: 2696ms, to: orders-0 }
      - { at: 2746ms, to: orders-0 }
      - { at: 2946ms, to: orders-0 }
      - { at: 3396ms, to: orders-0 }
      - { at: 3446ms, to: orders-0 }
      - { at: 3496ms, to: orders-0 }
      - { at: 3546ms, to: orders-0 }
faults:
  - { power-off: b3, at: 3520ms, for: 2655ms }
  - { power-off: b1, at: 5.3s, for: 600ms }
  - { power-off: b2, at: 5.9s, for: 834ms }
expect:
  outside:
    - C-17
