# npx --no -- trial run scenarios/claims/C-1d-isr.yaml --seed 2
name: c-1d-isr
description: >-
  An ISR member loses data and restarts unnoticed (C-1d).
timeouts: fast
duration: 5s
cluster:
  zookeeper: 1
topics:
  - name: orders
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 0ms, to: orders-0 }
faults:
  - { power-off: b1, at: 500ms, for: 700ms }
  - { power-off: b3, at: 500ms, for: 700ms }
  - { power-off: b2, at: 800ms, for: 600ms }
expect:
  outside:
    - C-1d
