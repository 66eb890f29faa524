# npx --no -- trial run scenarios/claims/C-38.yaml --seed 1
name: c-38
description: >-
  A restarted leader stores duplicates despite idempotence. It remembers only the producer's last
  batch, so retries of earlier batches are stored again (C-38).
timeouts: fast
duration: 10s
cluster:
  zookeeper: 1
  brokers: 1
topics:
  - name: orders
    replicationFactor: 1
    replicas: [ [ 1 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
      - { at: 1s, to: orders-0 }
      - { at: 1100ms, to: orders-0 }
      - { at: 1200ms, to: orders-0 }
faults:
  - { partition: b1, at: 500ms, for: 3s, peers: p1, direction: out }
  - { stop: b1, at: 1400ms, for: 1s }
expect:
  outside:
    - C-38
