# npx --no -- trial run stale-leadership --seed 1 --real
name: stale-leadership
description: >-
  A group's coordinator loses power and restarts before the controller has noticed. It leads again with a
  shorter log, and writes other records at offsets that its followers already have.
mode: kraft
kafka: 4.4
timeouts: fast
duration: 12s
converge: 20s
cluster:
  controllers: 1
  config:
    min.insync.replicas: 2
    offsets.topic.num.partitions: 1
    broker.session.timeout.ms: 4000
topics:
  - name: orders
producers:
  - rate: 10
consumers:
  - { count: 2, group: billing, commit: after, config: { session.timeout.ms: 1000 } }
faults:
  - { power-off: coordinator(billing), at: 4s, for: 100ms }
