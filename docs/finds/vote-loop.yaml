# npx --no -- trial run vote-loop --seed 1 --real
name: vote-loop
description: >-
  While one controller is down, the former leader repeats its Vote request to the third, which has a new disk.
kafka: 4.4
duration: 16s
cluster: { controllers: 3, brokers: 1, config: { kraft.version: 1 } }
topics:
  - { name: orders, replicationFactor: 1 }
producers:
  - { rate: 2 }
faults:
  - { wipe-disk: ctl2, at: 1s, for: 1s }
  - { kill: ctl3, at: 4s, for: 11s }
