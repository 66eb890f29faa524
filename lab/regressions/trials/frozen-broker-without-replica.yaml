name: frozen-broker-without-replica
description: Healing sets a broker's clock back, so it misses an election in a partition that it does not host.
timeouts: fast
kafka: "4.4"
duration: 20s
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 4
  racks:
    - a
    - b
    - c
topics:
  - name: orders
    partitions: 3
    replicas: [ [ 4, 2, 3 ], [ 1, 2, 3 ], [ 2, 3, 4 ] ]
    config:
      min.insync.replicas: 2
producers:
  - rate: 1
    sends:
      - { at: 897642us, to: orders-2, key: k9 }
      - { at: 1897642us, to: orders-0, key: k2 }
      - { at: 2897642us, to: orders-2, key: k0 }
      - { at: 3897642us, to: orders-0, key: k2 }
      - { at: 4897642us, to: orders-2, key: k9 }
      - { at: 5897642us, to: orders-1, key: k6 }
      - { at: 6897642us, to: orders-1, key: k7 }
      - { at: 7897642us, to: orders-1, key: k6 }
      - { at: 8897642us, to: orders-0, key: k2 }
      - { at: 9897642us, to: orders-2, key: k8 }
      - { at: 10897642us, to: orders-1, key: k7 }
      - { at: 11897642us, to: orders-1, key: k3 }
      - { at: 12897642us, to: orders-2, key: k9 }
      - { at: 13897642us, to: orders-2, key: k8 }
      - { at: 14897642us, to: orders-2, key: k1 }
      - { at: 15897642us, to: orders-1, key: k4 }
      - { at: 16897642us, to: orders-1, key: k6 }
      - { at: 17897642us, to: orders-1, key: k4 }
      - { at: 18897642us, to: orders-1, key: k6 }
      - { at: 19897642us, to: orders-2, key: k8 }
faults:
  - { lying-fsync: b3, at: 3506ms, for: 548ms }
  - { power-off: b3, at: 4586ms, for: 2887ms }
  - { session-expiry: b4, at: 4779ms, for: 1488731us }
  - { clock-jump: b4, at: 5308ms, by: -586s }
  - { session-expiry: b1, at: 5910691us, for: 1494500us }
  - { clock-jump: b1, at: 6788ms, by: +502s }
  - { power-off: b1, at: 17713ms, for: 79ms }
  - { clock-drift: b3, at: 17911ms, for: 714ms, ppm: -50000 }
  - { kill: b1, at: 18210ms, for: 627ms }
  - { clock-jump: b1, at: 18603ms, by: +122s }
  - { clog: b1, at: 19494ms, for: 633ms }
  - { clock-drift: ctl2, at: 19710ms, for: 2155ms, ppm: 200 }
