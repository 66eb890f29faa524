name: aborts
description: A read_committed consumer reads transfers, half of which are aborted.
kafka: 4.4
duration: 5s
topics: [{ name: accounts }]
transfers: { count: 1, rate: 5, aborts: 50 }
consumers:
  - { config: { isolation.level: read_committed } }
