# npx --no -- trial run scenarios/claims/C-9.yaml --seed 2
name: c-9
description: >-
  The last ISR member loses power and is reelected with a shorter log (C-9).
timeouts: fast
duration: 5s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    replicationFactor: 2
    replicas: [ [ 1, 2 ] ]
producers:
  - sends:
      - { at: 0ms, to: orders-0 }
faults:
  - { power-off: zk1, at: 300ms, for: 200ms }
  - { power-off: b1, at: 1s, for: 1s }
  - { power-off: b2, at: 1.5s, for: 400ms }
expect:
  outside:
    - C-9
