# npx --no -- trial run scenarios/claims/C-32.yaml --seed 2
name: c-32
description: >-
  An ISR member loses power and stays in the ISR (C-32).
timeouts: fast
duration: 5s
cluster:
  zookeeper: 1
topics:
  - name: orders
    replicas: [ [ 3, 1, 2 ] ]
producers:
  - sends:
      - { at: 0ms, to: orders-0 }
faults:
  - { power-off: b2, at: 1s, for: 1s }
  - { power-off: b3, at: 1s, for: 1s }
expect:
  outside:
    - C-32
