# npx --no -- trial run scenarios/claims/C-46.yaml --seed 26
name: c-46
description: >-
  A consumer keeps reading after the log was replaced (C-46).
timeouts: fast
duration: 30s
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
producers:
  - count: 2
    rate: 20
    config:
      acks: all
consumers:
  - reassignEvery: 5s
faults:
  - { fast-restart: b2, at: 1748ms, for: 318ms }
  - { partition: b3, at: 3256682us, for: 2110ms, peers: "p1, p2, c1" }
  - { fast-restart: zk1, at: 8666ms, for: 435ms }
  - { partition: zk3, at: 10773ms, for: 1432ms, peers: "zk1, zk2", direction: out }
  - { session-expiry: b2, at: 12262ms, for: 1537659us }
  - { fast-restart: b3, at: 13858267us, for: 12ms }
  - { session-expiry: b1, at: 20764ms, for: 1279ms }
  - { fast-restart: b3, at: 22661ms, for: 37ms }
  - { clog: zk3, at: 22975ms, for: 958ms, peers: "zk1, zk2, zk3" }
expect:
  outside:
    - C-46
