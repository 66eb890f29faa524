# npx --no -- trial run sole-voter-unsynced --seed 1 --real
name: sole-voter-unsynced
description: >-
  The only controller confirms a new topic while its disk is still syncing the record, and then loses power.
kafka: 4.4
timeouts: fast
duration: 4s
converge: 10s
cluster: { controllers: 1, brokers: 1 }
topics:
  - { name: orders, replicationFactor: 1 }
producers:
  - sends: [{ at: 100ms, to: orders-0 }]
admin:
  - { at: 1s, create-topic: invoices, replicationFactor: 1 }
faults:
  - { disk-stall: ctl1, at: 1s, for: 400ms }
  - { power-off: ctl1, at: 1300ms, for: 500ms, unsynced: lost, torn: never }
