# npx --no -- trial run stale-log-start-checkpoint --seed 1 --real
name: stale-log-start-checkpoint
description: >-
  A follower truncates below its log start offset and crashes. It restores the old start from its
  checkpoint, drops the records that it has fetched since, and rejoins the ISR without them.
kafka: 4.4
timeouts: fast
duration: 20s
cluster:
  controllers: 1
  brokers: 3
  config:
    log.initial.task.delay.ms: 4000
topics:
  - name: orders
    replicas: [[1, 2]]
    config: { unclean.leader.election.enable: true }
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
      - { at: 500ms, to: orders-0 }
      - { at: 1s, to: orders-0 }
      - { at: 11s, to: orders-0 }
admin:
  - { at: 2s, delete-records: orders-0 }
faults:
  # Broker 2 leaves the ISR, and broker 1 comes back as the leader with an empty log.
  - { kill: b2, at: 4500ms, for: 5s }
  - { wipe-disk: b1, at: 7500ms, for: 500ms }
  # Broker 2 has truncated to offset 0 and fetched the last record.
  - { kill: b2, at: 12s, for: 1s }
  - { stop: b1, at: 17s, for: 2s }
