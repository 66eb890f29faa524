name: paused-member
description: >-
  A paused group member resumes with records that it no longer owns. The pause outlasts its session,
  so two members process the same records, but only the current owner's commit is accepted (C-48).
timeouts: fast
duration: 40s
topics:
  - { name: orders, partitions: 4 }
producers:
  - rate: 50
consumers:
  - { count: 2, group: billing, commit: after, processing: 45ms }
faults:
  - { pause: c1, at: 10s, for: 10s }
