# npx --no -- trial run voters-forgotten --seed 1 --real
name: voters-forgotten
description: >-
  A broker gets a new disk, and loses power before the metadata that it has fetched is on that disk.
kafka: 4.4
timeouts: fast
duration: 7s
converge: 10s
cluster: { controllers: 1, brokers: 3, config: { kraft.version: 1 } }
topics:
  - { name: orders, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 2 }
faults:
  - { wipe-disk: b1, at: 1s, for: 2s }
  - { power-off: b1, at: 5s, for: 1s, unsynced: lost, torn: never }
