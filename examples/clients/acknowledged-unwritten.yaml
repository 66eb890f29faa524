name: acknowledged-unwritten
description: >-
  The leader appends a record and resigns before it can acknowledge it, and then the send times out.
  franz-go before 1.22.2 gives the same sequence number to the next record, which the new leader takes
  for a retry. That record is acknowledged and never written.
kafka: 4.4
clients:
  library: franz-go
  version: 1.22.1
  # Java's client would not accept a value below request.timeout.ms.
  producer: { delivery.timeout.ms: 1000 }
duration: 16s
topics:
  - { name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }
producers:
  - sends:
      - { at: 1s, to: orders-0 }
      - { at: 5s, to: orders-0 }
      - { at: 15s, to: orders-0 }
faults:
  - { partition: b3, peers: b1, at: 4s, for: 5s }
  - { stop: b1, at: 6500ms, for: 8s }
