name: offsets-reset
description: >-
  An operator rewinds a group by ten seconds. The reset is rejected while the group has members. It
  succeeds after they stop, and the records are processed again.
timeouts: fast
duration: 45s
topics:
  - { name: orders, partitions: 2 }
producers:
  - rate: 20
consumers:
  - { count: 2, group: billing, commit: after }
admin:
  - { at: 10s, reset-offsets: billing, ago: 10s }
  - { at: 25s, reset-offsets: billing, ago: 10s }
faults:
  - { stop: "c1, c2", at: 20s, for: 10s }
