name: fetches-held-for-min-bytes
description: Writes time out on a healthy leader that holds its followers' fetches.
timeouts: fast
kafka: "4.4"
duration: 12s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    replica.fetch.min.bytes: 200
    producer.id.expiration.ms: 1000
    producer.id.expiration.check.interval.ms: 300
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - rate: 15
    keys: 200
    partitioner: default
    maxOpen: 100
    padding: 50
    config:
      acks: all
      enable.idempotence: true
      request.timeout.ms: 1000
    sends:
      - { at: 10190ms, to: orders-0 }
      - { at: 10330ms, to: orders-0 }
      - { at: 10390ms, to: orders-0 }
      - { at: 10460ms, to: orders-0 }
  - rate: 6
    keys: 5
    partitioner: default
    maxOpen: 100
    config:
      linger.ms: 100
      acks: all
      enable.idempotence: true
    sends:
      - { at: 10420ms, to: orders-0 }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
