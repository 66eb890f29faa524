# npx --no -- trial run new-disk-not-elected --seed 1 --real
name: new-disk-not-elected
description: >-
  The only replica of a partition returns with a new disk, and is not elected.
kafka: 4.4
timeouts: fast
duration: 6s
converge: 10s
cluster: { controllers: 1, brokers: 1 }
topics:
  - { name: orders, replicationFactor: 1 }
producers:
  - { rate: 2 }
faults:
  - { wipe-disk: b1, at: 1s, for: 3s }
