# npx --no -- trial run scenarios/claims/C-16.yaml --seed 19
name: c-16
description: >-
  Process crashes alone lose committed records under high watermark truncation (C-16).
timeouts: fast
duration: 6s
cluster:
  zookeeper: 1
  config:
    feature.truncation: hw
topics:
  - name: orders
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
faults:
  - { kill: b1, at: 600ms, for: 500ms }
  - { kill: b2, at: 1.6s, for: 500ms }
expect:
  outside:
    - C-16
