name: buffer-held-by-other-leader
description: A producer has room for one batch, so its sends to one leader wait for the writes that another leader holds.
timeouts: fast
kafka: "3.9"
duration: 20s
cluster:
  zookeeper: 1
  config: { replica.fetch.min.bytes: 200, replica.fetch.wait.max.ms: 500 }
topics:
  - name: orders
    partitions: 4
    config: { min.insync.replicas: 2 }
    replicas: [[1, 2, 3], [1, 2, 3], [1, 2, 3], [2, 1, 3]]
producers:
  - rate: 15
    keys: 0
    maxOpen: 100
    padding: 50
    config:
      batch.size: 2000
      buffer.memory: 2000
      max.block.ms: 500
      delivery.timeout.ms: 120000
      request.timeout.ms: 400
owed: { waivers: [], sends: true, rereads: true, outages: true }
