# npx --no -- trial run restarted-log --seed 1 --real
name: restarted-log
description: >-
  Retention empties a leader's log, and an unclean election reuses its offsets. The former leader
  rejoins the ISR without the new records at those offsets, and wins a clean election.
kafka: 4.4
timeouts: fast
duration: 11s
cluster:
  controllers: 1
  brokers: 2
  config: { log.initial.task.delay.ms: 200, log.retention.check.interval.ms: 200 }
topics:
  - name: orders
    replicationFactor: 2
    replicas: [[1, 2]]
    config: { retention.ms: 500, unclean.leader.election.enable: true }
producers:
  - config: { acks: all }
    sends:
      - { at: 1s, to: orders-0 }
      - { at: 1100ms, to: orders-0 }
      # Broker 2 writes these at offsets 0 to 2.
      - { at: 6s, to: orders-0 }
      - { at: 7s, to: orders-0 }
      - { at: 7500ms, to: orders-0 }
admin:
  - { at: 2500ms, configure: orders, set: { retention.ms: 3600000 } }
  - { at: 10500ms, elect: preferred }
faults:
  - { stop: b2, at: 100ms, for: 4s }
  - { stop: b1, at: 3s, for: 5s }
