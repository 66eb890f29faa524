# npx --no -- trial run scenarios/claims/matrix-C-4-pause.yaml --seed 4
name: matrix-c-4-pause
description: >-
  A pause loses an acknowledged record (C-4). Shrunk from acks=1, rf=3, min=3, clean elections.
timeouts: fast
duration: 4.5s
cluster:
  zookeeper: 1
  brokers: 2
topics:
  - name: orders
    replicationFactor: 2
    replicas: [ [ 2, 1 ] ]
producers:
  - {}
  - config:
      acks: "1"
    sends:
      - { at: 2.2s, to: orders-0 }
      - { at: 2.8s, to: orders-0 }
faults:
  - { pause: b2, at: 910ms, for: 770ms }
expect:
  outside:
    - C-4
