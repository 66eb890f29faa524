# npx --no -- trial run scenarios/claims/C-23.yaml --seed 1
name: c-23
description: >-
  A delayed request to the old leader is overtaken by a request to the new leader (C-23).
timeouts: fast
duration: 10s
cluster:
  zookeeper: 1
  brokers: 2
  config:
    auto.leader.rebalance.enable: false
topics:
  - name: orders
    replicationFactor: 2
    partitions: 2
    replicas: [ [ 1, 2 ], [ 2, 1 ] ]
producers:
  - config:
      enable.idempotence: false
      metadata.max.age.ms: 300
    sends:
      - { at: 500ms, to: orders-0 }
      - { at: 600ms, to: orders-1 }
      - { at: 1100ms, to: orders-0 }
      - { at: 2200ms, to: orders-0 }
admin:
  - { at: 1200ms, reassign: orders-0, to: [ 2, 1 ] }
  - { at: 1500ms, elect: preferred }
  - { at: 2400ms, reassign: orders-0, to: [ 1, 2 ] }
  - { at: 2700ms, elect: preferred }
faults:
  - { clog: b1, peers: p1, direction: in, at: 1090ms, for: 2400ms }
expect:
  outside:
    - C-23
