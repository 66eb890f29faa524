# npx --no -- trial run producer-state-lost --seed 1 --real
name: producer-state-lost
description: >-
  A leader restarts while the responses to several batches are in flight. It remembers only the last batch,
  rejects the retry of the first, and the idempotent producer writes them all again.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 6s
cluster:
  controllers: 1
  brokers: 2
topics:
  - { name: orders, replicationFactor: 1, replicas: [[2]] }
producers:
  - { rate: 20, config: { request.timeout.ms: 1000 } }
faults:
  - { partition: p1, peers: b2, direction: in, at: 1s, for: 2s }
  - { stop: b2, at: 1500ms, for: 1s }
