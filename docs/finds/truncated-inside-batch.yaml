# npx --no -- trial run truncated-inside-batch --seed 1 --real --kafka 3.9
name: truncated-inside-batch
description: >-
  A diverged follower truncates inside a batch, is elected, and crashes. Its log then ends where that batch
  began, so it reuses an acknowledged offset.
mode: kraft
kafka: 3.9
timeouts: fast
duration: 17s
cluster:
  controllers: 1
topics:
  - { name: orders, replicationFactor: 2, replicas: [[2, 3]] }
producers:
  # The last three records are one batch, which only broker 2 gets.
  - config: { linger.ms: 100 }
    sends:
      - { at: 100ms, to: orders-0 }
      - { at: 1100ms, to: orders-0 }
      - { at: 1100ms, to: orders-0 }
      - { at: 1100ms, to: orders-0 }
  - sends:
      - { at: 4s, to: orders-0 }
      - { at: 15s, to: orders-0 }
admin:
  - { at: 5s, delete-records: orders-0 }
faults:
  - { partition: b2, peers: b3, at: 1s, for: 4s }
  - { kill: p1, at: 1400ms }
  - { kill: b2, at: 1500ms, for: 5s }
  - { stop: b3, at: 10s }
  - { kill: b2, at: 11s, for: 2s }
