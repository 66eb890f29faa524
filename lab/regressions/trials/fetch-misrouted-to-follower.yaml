name: fetch-misrouted-to-follower
description: The leader's old address leads to a follower that is behind, which rejects the consumer's position.
timeouts: fast
kafka: "4.4"
duration: 8s
topics: [{ name: orders, replicas: [[2, 3, 1]], config: { min.insync.replicas: 2 } }]
producers: [{ sends: [{ at: 500ms, to: orders-0 }] }]
consumers: [{}]
faults:
  - { clog: b3, peers: b2, at: 0ms, for: 7s }
  - { kill: b2, at: 5s, for: 1s }
  - { new-address: b2, at: 5001ms, for: 2s, down: 0ms, old: reused, stale: clients }
