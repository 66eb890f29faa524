# npx --no -- trial run stale-fetch-response --seed 1 --real --kafka 4.0
name: stale-fetch-response
description: >-
  A Fetch response is delayed while leadership moves to the follower and back. The follower accepts it, which
  corrupts its leader epoch cache.
mode: kraft
kafka: 4.0
timeouts: fast
duration: 13s
cluster:
  controllers: 1
  config:
    replica.fetch.wait.max.ms: 1500
    replica.lag.time.max.ms: 20000
    replica.socket.timeout.ms: 30000
    request.timeout.ms: 30000
topics:
  - { name: orders, replicas: [[3, 2, 1]] }
  # This keeps broker 3's fetcher for broker 2 running.
  - { name: audit, replicationFactor: 2, replicas: [[2, 3]] }
producers:
  - config: { acks: 1, enable.idempotence: false }
    sends:
      - { at: 100ms, to: orders-0 }
      - { at: 4s, to: orders-0 }
      - { at: 4500ms, to: orders-0 }
      - { at: 5050ms, to: orders-0 }
admin:
  - { at: 5200ms, elect: preferred }
faults:
  - { stop: b3, at: 500ms, for: 1s }
  - { clog: b1, peers: b2, at: 5s, for: 1s }
  - { delay-messages: b3, peers: b2, type: Fetch.response, by: 6s, at: 5s, for: 1s, times: 1 }
  - { partition: b3, peers: controllers, at: 6500ms, for: 2500ms }
