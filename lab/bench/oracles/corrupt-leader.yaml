# npx --no -- trial run lab/bench/oracles/corrupt-leader.yaml --seed 1 --real
name: corrupt-leader
description: Batches rot on the leader's disk, and no consumer can read past them.
kafka: 4.4
duration: 6s
converge: 30s
cluster: { controllers: 1 }
topics: [{ name: orders, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
faults: [{ bit-rot: leader(orders-0), at: 5s, entries: 4 }]
