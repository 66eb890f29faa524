name: clock-set-back-after-backoff
description: Healing sets a following controller's clock back to before a backoff that has long ended. It must keep fetching.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 6s
converge: 20s
checkRecovery: true
cluster: { controllers: 3, brokers: 3 }
topics: [{ name: orders, partitions: 1 }]
producers: [{ sends: [{ at: 500ms, to: orders-0 }] }]
faults:
  - { clock-jump: ctl1, at: 1s, by: +400s }
  - { kill: b1, at: 2s, for: 4s }
  - { reset: ctl1, at: 4s }
