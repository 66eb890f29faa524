name: producer-compacted-away
description: Compaction removes a producer's first batch and a power loss its second, so the broker accepts its third.
timeouts: fast
duration: 7s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 1
  config:
    log.segment.bytes: 600
    log.cleaner.backoff.ms: 1000
topics:
  - name: payments
    replicationFactor: 1
    config:
      cleanup.policy: compact
    replicas: [ [ 1 ] ]
producers:
  - sends:
      - { at: 800ms, to: payments-0, key: k6 }
      - { at: 2.4s, to: payments-0, key: k0 }
      - { at: 3.6s, to: payments-0, key: k2 }
  - sends:
      - { at: 700ms, to: payments-0, key: k2 }
      - { at: 1.5s, to: payments-0, key: k6 }
      - { at: 2.3s, to: payments-0, key: k1 }
  - sends:
      - { at: 700ms, to: payments-0, key: k6 }
      - { at: 1.1s, to: payments-0, key: k1 }
      - { at: 1.5s, to: payments-0, key: k0 }
faults:
  - { pause: b1, at: 3s, for: 3s }
  - { power-off: b1, at: 5s, for: 1s }
