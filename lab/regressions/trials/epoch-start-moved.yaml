name: epoch-start-moved
description: A broker that led again with a shorter log forgets where an epoch began, and later truncates too far.
timeouts: fast
kafka: "4.4"
duration: 28s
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
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ], [ 2, 3, 4 ], [ 3, 4, 2 ] ]
producers:
  - rate: 10
    maxOpen: 100
    config:
      acks: all
    sends:
      - { at: 1410us, to: orders-2, key: k1 }
      - { at: 101410us, to: orders-1, key: k4 }
      - { at: 201410us, to: orders-1, key: k7 }
      - { at: 301410us, to: orders-2, key: k9 }
      - { at: 401410us, to: orders-2, key: k9 }
      - { at: 501410us, to: orders-1, key: k4 }
      - { at: 601410us, to: orders-1, key: k3 }
      - { at: 701410us, to: orders-1, key: k4 }
      - { at: 801410us, to: orders-2, key: k8 }
      - { at: 901410us, to: orders-2, key: k8 }
      - { at: 1001410us, to: orders-0, key: k5 }
      - { at: 1101410us, to: orders-2, key: k1 }
      - { at: 1201410us, to: orders-2, key: k1 }
      - { at: 1301410us, to: orders-0, key: k2 }
      - { at: 1401410us, to: orders-0, key: k5 }
      - { at: 1501410us, to: orders-2, key: k0 }
      - { at: 1601410us, to: orders-2, key: k1 }
      - { at: 1701410us, to: orders-1, key: k3 }
      - { at: 1801410us, to: orders-1, key: k7 }
      - { at: 1901410us, to: orders-1, key: k3 }
      - { at: 2001410us, to: orders-2, key: k0 }
      - { at: 2101410us, to: orders-2, key: k8 }
      - { at: 2201410us, to: orders-1, key: k4 }
      - { at: 2301410us, to: orders-1, key: k4 }
      - { at: 2401410us, to: orders-1, key: k6 }
      - { at: 2501410us, to: orders-1, key: k4 }
      - { at: 2601410us, to: orders-2, key: k9 }
      - { at: 2701410us, to: orders-2, key: k9 }
      - { at: 2801410us, to: orders-0, key: k5 }
      - { at: 2901410us, to: orders-0, key: k5 }
      - { at: 3001410us, to: orders-0, key: k2 }
      - { at: 3101410us, to: orders-1, key: k6 }
      - { at: 3201410us, to: orders-2, key: k1 }
      - { at: 3301410us, to: orders-1, key: k7 }
      - { at: 3401410us, to: orders-2, key: k9 }
      - { at: 3501410us, to: orders-0, key: k2 }
      - { at: 3601410us, to: orders-2, key: k9 }
      - { at: 3701410us, to: orders-2, key: k9 }
      - { at: 3801410us, to: orders-1, key: k7 }
      - { at: 3901410us, to: orders-2, key: k9 }
      - { at: 4001410us, to: orders-2, key: k0 }
      - { at: 4101410us, to: orders-0, key: k2 }
      - { at: 4201410us, to: orders-2, key: k8 }
      - { at: 4301410us, to: orders-1, key: k4 }
      - { at: 4401410us, to: orders-0, key: k2 }
      - { at: 4501410us, to: orders-2, key: k0 }
      - { at: 4601410us, to: orders-0, key: k5 }
      - { at: 4701410us, to: orders-0, key: k5 }
      - { at: 4801410us, to: orders-2, key: k0 }
      - { at: 4901410us, to: orders-1, key: k7 }
      - { at: 5001410us, to: orders-2, key: k1 }
      - { at: 5101410us, to: orders-0, key: k2 }
      - { at: 5201410us, to: orders-2, key: k9 }
      - { at: 5301410us, to: orders-1, key: k4 }
      - { at: 5401410us, to: orders-2, key: k9 }
      - { at: 5501410us, to: orders-2, key: k0 }
      - { at: 5601410us, to: orders-2, key: k8 }
      - { at: 5701410us, to: orders-0, key: k2 }
      - { at: 5801410us, to: orders-1, key: k6 }
      - { at: 5901410us, to: orders-2, key: k0 }
      - { at: 6001410us, to: orders-1, key: k7 }
      - { at: 6101410us, to: orders-2, key: k0 }
      - { at: 6201410us, to: orders-1, key: k4 }
      - { at: 6301410us, to: orders-2, key: k8 }
      - { at: 12901410us, to: orders-0, key: k5 }
      - { at: 13001410us, to: orders-2, key: k1 }
      - { at: 13101410us, to: orders-1, key: k4 }
      - { at: 13201410us, to: orders-0, key: k2 }
      - { at: 13301410us, to: orders-1, key: k7 }
      - { at: 13401410us, to: orders-0, key: k2 }
      - { at: 13501410us, to: orders-2, key: k9 }
      - { at: 13601410us, to: orders-2, key: k8 }
      - { at: 13701410us, to: orders-0, key: k5 }
      - { at: 13801410us, to: orders-0, key: k2 }
      - { at: 13901410us, to: orders-2, key: k9 }
      - { at: 14001410us, to: orders-2, key: k0 }
      - { at: 14101410us, to: orders-1, key: k6 }
      - { at: 14201410us, to: orders-1, key: k3 }
      - { at: 14301410us, to: orders-1, key: k3 }
      - { at: 14401410us, to: orders-2, key: k0 }
      - { at: 14501410us, to: orders-0, key: k2 }
      - { at: 14601410us, to: orders-1, key: k7 }
      - { at: 14701410us, to: orders-2, key: k1 }
      - { at: 14801410us, to: orders-2, key: k8 }
      - { at: 14901410us, to: orders-2, key: k8 }
      - { at: 15001410us, to: orders-0, key: k5 }
      - { at: 15101410us, to: orders-0, key: k5 }
      - { at: 15201410us, to: orders-2, key: k9 }
      - { at: 15301410us, to: orders-1, key: k3 }
      - { at: 15401410us, to: orders-0, key: k5 }
      - { at: 15501410us, to: orders-2, key: k1 }
      - { at: 15601410us, to: orders-2, key: k0 }
      - { at: 15701410us, to: orders-1, key: k6 }
      - { at: 15801410us, to: orders-2, key: k8 }
      - { at: 15901410us, to: orders-2, key: k8 }
      - { at: 16001410us, to: orders-2, key: k8 }
consumers:
  - group: billing
faults:
  - { power-off: b2, at: 5862ms, for: 447ms }
  - { power-off: b3, at: 9990ms, for: 1875ms }
  - { power-off: b2, at: 14502ms, for: 610ms }
  - { power-off: b2, at: 25123ms, for: 707ms }
