# npx --no -- trial run reordered-without-retries --seed 1 --real
name: reordered-without-retries
description: >-
  A request of a producer with retries=0 is delayed while leadership moves to another broker and back.
  The next record overtakes it, and both are acknowledged.
kafka: 4.4
timeouts: fast
duration: 5s
cluster: { controllers: 1, brokers: 2 }
topics:
  - { name: orders, partitions: 2, replicationFactor: 2, replicas: [[1, 2], [2, 1]] }
producers:
  - config:
      enable.idempotence: false
      retries: 0
      metadata.max.age.ms: 200
      request.timeout.ms: 10000
      delivery.timeout.ms: 20000
    sends:
      # The connection to broker 2 lets the producer refresh its metadata later.
      - { at: 100ms, to: orders-1, key: b }
      - { at: 100ms, to: orders-0, key: a }
      - { at: 500ms, to: orders-0, key: a }
      - { at: 2s, to: orders-0, key: a }
admin:
  - { at: 600ms, reassign: orders-0, to: [2, 1] }
  - { at: 1s, elect: preferred }
  - { at: 2200ms, reassign: orders-0, to: [1, 2] }
  - { at: 2600ms, elect: preferred }
faults:
  - { delay-messages: b1, type: Produce.request, by: 3s, at: 450ms, for: 100ms }
