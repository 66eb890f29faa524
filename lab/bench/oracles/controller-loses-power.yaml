# npx --no -- trial run lab/bench/oracles/controller-loses-power.yaml --seed 1 --real --kafka 3.9 --mode zookeeper
name: controller-loses-power
description: >-
  The controller loses power, and registers again just as its session expires. Its successor never sees it go,
  so it leads again without its unflushed records.
kafka: 3.9
timeouts: fast
duration: 5700ms
cluster: { config: { min.insync.replicas: 2, offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 3 }]
producers: [{ rate: 5, config: { acks: all } }]
consumers: [{}, { group: billing }]
faults: [{ power-off: controller, at: 1500ms, for: 1169ms, unsynced: lost }]
