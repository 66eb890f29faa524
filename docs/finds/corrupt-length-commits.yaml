# npx --no -- trial run corrupt-length-commits --seed 2 --real
name: corrupt-length-commits
description: A leader with a corrupt batch length acknowledges acks=all writes that no follower has.
mode: kraft
kafka: "4.4"
timeouts: fast
duration: 5s
converge: 20s
cluster: { controllers: 1 }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10, config: { acks: all } }]
faults:
  - { bit-rot: b1, entries: 20, at: 1500ms }
  - { kill: b1, at: 2500ms, for: 2s }
