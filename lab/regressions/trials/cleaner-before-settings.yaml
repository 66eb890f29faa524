name: cleaner-before-settings
description: A restarted broker waits for its metadata, and its default cleanup.policy would delete a compacted topic's records.
timeouts: fast
duration: 5s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 1
  config:
    eligible.leader.replicas.enable: false
    log.retention.ms: 3000
    log.flush.interval.messages: 9007199254740991
    log.flush.scheduler.interval.ms: 500
    log.cleanup.policy: compact,delete
    log.cleaner.backoff.ms: 1000
topics:
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
    replicas: [ [ 2, 3, 1 ] ]
producers:
  - config:
      acks: all
      max.in.flight.requests.per.connection: 5
    sends:
      - { at: 0ms, to: payments-0, key: k2 }
faults:
  - { slow-recovery: b1, at: 2.4s, for: 1.5s, by: 1586ms }
