# npx --no -- trial run settings-of-deleted-topic --seed 1 --real
name: settings-of-deleted-topic
description: >-
  A topic that kept records for a second is replaced by one that keeps them for a week. Its leader
  restarts gracefully, goes back to the second, and is elected again.
kafka: 4.4
timeouts: fast
duration: 9s
converge: 10s
cluster:
  controllers: 1
  brokers: 3
  config:
    min.insync.replicas: 2
    auto.create.topics.enable: false
    log.initial.task.delay.ms: 500
    log.retention.check.interval.ms: 500
topics:
  - name: orders
    config: { retention.ms: 1000 }
producers:
  - config: { acks: all }
    sends:
      - { at: 1500ms, to: orders-0 }
      - { at: 1600ms, to: orders-0 }
admin:
  - { at: 100ms, delete-topic: orders }
  - { at: 600ms, create-topic: orders }
  - { at: 8s, elect: preferred }
faults:
  - { stop: leader(orders-0), at: 3s, for: 2s }
