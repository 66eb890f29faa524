# npx --no -- trial run scenarios/claims/C-5.yaml --seed 1
name: c-5
description: >-
  A record sent with acks=0 is lost silently (C-5).
timeouts: fast
duration: 3s
cluster:
  zookeeper: 1
  brokers: 1
topics:
  - name: orders
    replicationFactor: 1
    replicas: [ [ 1 ] ]
producers:
  - config:
      acks: "0"
    sends:
      - { at: 600ms, to: orders-0 }
faults:
  - { loss: b1, at: 0ms, for: 2s, rate: 18.8% }
  - { kill: b1, at: 800ms, for: 500ms }
expect:
  outside:
    - C-5
