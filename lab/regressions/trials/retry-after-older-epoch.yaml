name: retry-after-older-epoch
description: A leader whose producer state has expired accepts a delayed batch of an older epoch, and then a retry of the newer one.
scaleTcp: true
kafka: "3.9"
duration: 64s
converge: 6m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 4
  racks:
    - a
    - b
    - c
  config:
    replica.lag.time.max.ms: 10000
    replica.fetch.wait.max.ms: 2000
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    log.roll.ms: 500
    producer.id.expiration.ms: 1000
    producer.id.expiration.check.interval.ms: 500
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 4 ] ]
producers:
  - rate: 0.5
    maxOpen: 100
    config:
      linger.ms: 200
      request.timeout.ms: 700
    sends:
      - { at: 35524595us, to: orders-0, key: k0 }
      - { at: 37524595us, to: orders-0, key: k7 }
      - { at: 39524595us, to: orders-0, key: k9 }
      - { at: 41524595us, to: orders-0, key: k4 }
      - { at: 43524595us, to: orders-0, key: k8 }
      - { at: 45524595us, to: orders-0, key: k5 }
      - { at: 47524595us, to: orders-0, key: k2 }
      - { at: 49524595us, to: orders-0, key: k7 }
  - rate: 0.25
    maxOpen: 100
    config:
      acks: "1"
    sends:
      - { at: 39486663us, to: orders-0, key: k8 }
      - { at: 43486663us, to: orders-0, key: k0 }
      - { at: 47486663us, to: orders-0, key: k1 }
      - { at: 51486663us, to: orders-0, key: k1 }
consumers:
  - config:
      fetch.max.wait.ms: 900
      metadata.max.age.ms: 1000
      client.rack: c
faults:
  - { delay-messages: "ctl1, b1, b2, b3, b4, p1, p2, c1, operator", at: 1s, for: 61300830us, type: Produce.request, rate: 50%, by: 9132ms }
  - { delay-messages: "ctl1, b1, b2, b3, b4, p1, p2, c1, operator", at: 1s, for: 61300830us, type: Fetch.response, rate: 10%, by: 11508ms }
admin:
  - { at: 11515ms, elect: preferred }
