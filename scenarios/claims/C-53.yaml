# npx --no -- trial run scenarios/claims/C-53.yaml --seed 1
name: c-53
description: >-
  A cooperative member loses its generation, and with it all of its partitions (C-53).
timeouts: fast
duration: 30s
topics:
  - { name: orders, partitions: 4 }
producers:
  - { rate: 20 }
consumers:
  - { count: 1, group: billing, assignor: cooperative-sticky, commit: after }
faults:
  - { pause: c1, at: 10s, for: 12s }
