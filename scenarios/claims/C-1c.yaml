# npx --no -- trial run scenarios/claims/C-1c.yaml --seed 1
name: c-1c
description: >-
  A replica joins the ISR based on data that it has since lost (KIP-903, C-1c).
timeouts: fast
duration: 15s
cluster:
  zookeeper: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - rate: 5
faults:
  - { partition: b2, at: 500ms, for: 4s, peers: b1 }
  - { delay-messages: controller, type: AlterPartition.request, by: 2800ms, at: 4400ms, for: 1s }
  - { power-off: b2, at: 4900ms, for: 2200ms, unsynced: lost }
  - { partition: b2, at: 6s, for: 3s, peers: b1 }
expect:
  outside:
    - C-1c
