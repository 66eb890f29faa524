# npx --no -- trial run scenarios/claims/matrix-C-5-pause.yaml --seed 4
name: matrix-c-5-pause
description: >-
  A pause loses a sent record (C-5). Shrunk from acks=0, rf=3, min=3, clean elections.
timeouts: fast
duration: 4s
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
      acks: "0"
    sends:
      - { at: 2.2s, to: orders-0 }
faults:
  - { pause: b2, at: 900ms, for: 1.2s }
expect:
  outside:
    - C-5
