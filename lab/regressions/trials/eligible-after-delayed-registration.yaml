name: eligible-after-delayed-registration
description: A registration from a broker's previous incarnation is committed after a power loss, and the broker becomes eligible to lead before the controller learns of its restart.
timeouts: fast
kafka: "4.4"
phase: 0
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
    config:
      min.insync.replicas: 2
producers:
  - rate: 10
consumers:
  - count: 2
    group: billing
faults:
  - { power-off: b1, at: 32868us, for: 547ms }
  - { power-off: ctl2, at: 336604us, for: 1258ms }
  - {
      partition: "ctl3, b1, b2",
      at: 1377ms,
      for: 664ms,
      peers: "ctl1, ctl2, b3, b4",
      direction: out
    }
  - { power-off: b3, at: 2123ms, for: 701ms }
  - { clog: b3, at: 2257ms, for: 3206ms, peers: "b1, b2, b3, b4" }
  - { fast-restart: b1, at: 3170ms, for: 278ms }
  - { lying-fsync: b4, at: 3348ms, for: 568ms }
  - { partition: b2, at: 3554ms, for: 1322ms, peers: "ctl1, ctl2, ctl3" }
  - { partition: b1, at: 3953753us, for: 1701ms, direction: in }
  - { clock-jump: b4, at: 4168ms, by: +483s }
  - { clock-jump: b2, at: 4168ms, by: +483s }
  - { fast-restart: b4, at: 4743ms, for: 340ms }
  - { latency: ctl3, at: 5322ms, for: 521ms, by: 500ms, jitter: 500ms }
  - { lying-fsync: b4, at: 5865ms, for: 3273ms }
  - { fast-restart: ctl1, at: 6224ms, for: 191ms }
  - { power-off: b2, at: 6504791us, for: 1542ms }
  - { clock-jump: b2, at: 6551ms, by: +571s }
  - { partition: ctl2, at: 6619009us, for: 1154ms, direction: in }
  - { partition: ctl1, at: 7153553us, for: 564ms, direction: out }
  - { clog: ctl2, at: 7325ms, for: 596ms, peers: "p1, c1, c2" }
  - { clog: ctl3, at: 7508ms, for: 708ms, peers: "b1, b2, b3, b4" }
  - { latency: b4, at: 8588ms, for: 525ms, by: 2s }
  - { clog: ctl1, at: 9232ms, for: 580ms }
  - { partition: b1, at: 9319712us, for: 637ms, direction: in }
  - { partition: "b1, b3", at: 9493ms, for: 3245ms, peers: "ctl1, ctl2, ctl3" }
  - { power-off: b4, at: 10017138us, for: 446ms }
  - { lying-fsync: b1, at: 11154ms, for: 595ms }
