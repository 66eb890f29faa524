name: lost-before-deletion-in-kraft
description: A leader loses a record with acks=1, and KRaft deletes its topic before the next election.
kafka: "4.4"
timeouts: fast
phase: 0.9604
duration: 3s
converge: 1m
cluster:
  config:
    replica.fetch.max.bytes: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - config:
      acks: "1"
      retries: 3
      max.in.flight.requests.per.connection: 1
      batch.size: 100
    sends:
      - { at: 200ms, to: orders-0 }
      - { at: 300ms, to: orders-0 }
      - { at: 300ms, to: orders-0 }
      - { at: 400ms, to: orders-0 }
      - { at: 400ms, to: orders-0 }
faults:
  - { latency: b3, at: 0ms, for: 1s, direction: out, by: 50ms }
  - { latency: b2, at: 0ms, for: 1s, by: 50ms }
  - { power-off: b1, at: 500ms, for: 400ms }
admin:
  - { at: 1100ms, delete-topic: orders }
