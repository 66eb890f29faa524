name: removed-leader-restarts
description: A quorum leader removes itself from the voters, and restarts before it learns of a successor.
timeouts: fast
duration: 6s
cluster:
  zookeeper: 0
  controllers: 3
  config:
    kraft.version: 1
topics:
  - name: orders
producers:
  - rate: 1
faults:
  - { kill: ctl2, at: 1050ms, for: 200ms }
  - { pause: "ctl1, ctl3", at: 1007ms, for: 500ms }
admin:
  - { at: 1s, remove-voter: ctl2 }
  - { at: 4s, add-voter: ctl2 }
