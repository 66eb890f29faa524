# npx trial run scenarios/claims/C-21-follower.yaml --seed 1
name: c-21-follower
description: >-
  A follower's high watermark moves backward (C-21).
timeouts: fast
duration: 30s
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - count: 2
    rate: 20
    config:
      acks: all
consumers:
  - reassignEvery: 5s
faults:
  - { kill: b2, at: 2184ms, for: 715ms }
  - { clock-drift: b1, at: 2351ms, for: 1058ms, ppm: 5000 }
  - { kill: zk3, at: 2910971us, for: 322ms }
  - { kill: b1, at: 4736976us, for: 803ms }
  - { loss: b3, at: 7068ms, for: 3239ms, rate: 18.8% }
  - { kill: b3, at: 8032ms, for: 712ms }
  - { kill: b3, at: 8749022us, for: 1225ms }
  - { kill: zk2, at: 9981092us, for: 793ms }
  - { clock-drift: zk3, at: 19065ms, for: 3057ms, ppm: -50000 }
  - { loss: zk3, at: 20573ms, for: 594ms, rate: 32.3% }
  - { kill: b3, at: 22487173us, for: 589ms }
