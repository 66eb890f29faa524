name: overtaken-beyond-converge
description: A producer retries overtaken batches for a delivery timeout that is longer than the time to converge.
timeouts: fast
kafka: "4.4"
duration: 3s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 2
      max.message.bytes: 400
    replicas: [ [ 2, 3, 1 ], [ 3, 1, 2 ], [ 1, 2, 3 ] ]
producers:
  - rate: 15
    keys: 5
    maxOpen: 100
    padding: 50
    config:
      acks: all
      enable.idempotence: true
      delivery.timeout.ms: 120000
    sends:
      - { at: 33426us, to: orders-1, key: k4 }
      - { at: 250208us, to: orders-2, key: k1 }
      - { at: 316874us, to: orders-1, key: k3 }
      - { at: 383540us, to: orders-2, key: k0 }
      - { at: 450206us, to: orders-2, key: k0 }
      - { at: 516872us, to: orders-0, key: k2 }
      - { at: 916868us, to: orders-0, key: k2 }
      - { at: 983534us, to: orders-0, key: k2 }
      - { at: 1050200us, to: orders-1, key: k3 }
      - { at: 1116866us, to: orders-1, key: k3 }
      - { at: 1183532us, to: orders-0, key: k2 }
      - { at: 2183522us, to: orders-0, key: k2 }
      - { at: 2250188us, to: orders-0, key: k2 }
  - rate: 6
    keys: 0
    partitioner: default
    maxOpen: 100
    value: "{{uuid}} für 5 € 🚚"
    config:
      acks: all
      enable.idempotence: true
  - rate: 5
    keys: 0
    partitioner: round-robin
    maxOpen: 100
    value: "{{uuid}} für 5 € 🚚"
    config:
      acks: "1"
faults:
  - { stop: p1, at: 100ms, for: 128ms }
  - { kill: b2, at: 392ms, for: 1s }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
