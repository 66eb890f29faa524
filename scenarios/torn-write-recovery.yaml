name: torn-write-recovery
description: >-
  A power loss tears the batch that a broker is writing. Recovery scans from the recovery point and
  truncates at the torn batch, and the replica fetches the rest from its leader. No acknowledged
  record is lost as long as one in-sync replica keeps power (C-11).
timeouts: fast
duration: 40s
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      segment.bytes: 8000
producers:
  - count: 2
    rate: 40
consumers:
  - count: 1
faults:
  - { power-off: leader(orders-0), at: 8s, for: 8s, torn: always }
  - { power-off: any(followers(orders-1)), at: 24s, for: 8s, torn: always }
