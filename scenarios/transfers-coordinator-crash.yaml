name: transfers-coordinator-crash
description: >-
  The transaction coordinator crashes three times during transfers. Its successor completes decided
  transactions. Undecided ones abort or continue, and no transfer is applied partially (C-55, C-56).
timeouts: fast
duration: 30s
cluster: { config: { transaction.state.log.num.partitions: 1 } }
topics:
  - { name: accounts, partitions: 4 }
transfers: { count: 3, rate: 20 }
consumers:
  - { config: { isolation.level: read_committed } }
faults:
  - { kill: leader(__transaction_state-0), at: 5s, for: 3s }
  - { kill: leader(__transaction_state-0), at: 12s, for: 3s }
  - { kill: leader(__transaction_state-0), at: 20s, for: 3s }
