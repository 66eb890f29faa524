# A large cluster in which every partition gets records. See run.ts.
name: large
kafka: "4.4"
duration: 40s
cluster: { brokers: 12, controllers: 3, racks: [a, b, c] }
topics:
  - { name: orders, partitions: 2000, config: { min.insync.replicas: 2 } }
producers:
  - { rate: 1000, keys: 0 }
consumers:
  - { group: billing, count: 4 }
faults:
  - { kill: b1, at: 10s, for: 15s }
