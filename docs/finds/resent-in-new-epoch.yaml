name: resent-in-new-epoch
description: >-
  A record for orders-1 times out while the response for a record of orders-0 is lost. librdkafka bumps its
  epoch and sends that record again with a new sequence number, so the log has it twice.
kafka: 4.4
clients: librdkafka
timeouts: fast
duration: 20s
cluster: { controllers: 1 }
topics:
  - { name: orders, partitions: 2, replicationFactor: 1, replicas: [[1], [2]] }
producers:
  - config: { enable.idempotence: true }
    sends:
      - { at: 1s, to: orders-0 }
      - { at: 3s, to: orders-1 }
      - { at: 14s, to: orders-0 }
faults:
  - { drop-messages: b2, peers: p1, type: Produce.request, at: 2s, for: 17s }
  - { drop-messages: p1, peers: b1, type: Produce.response, at: 13s, for: 5s }
