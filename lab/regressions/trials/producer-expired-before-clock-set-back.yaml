name: producer-expired-before-clock-set-back
description: A producer expires, and the broker's clock is then set back to before its last write.
timeouts: fast
duration: 5s
converge: 1m
cluster:
  zookeeper: 1
  config:
    eligible.leader.replicas.enable: true
    log.flush.interval.messages: 9007199254740991
    log.flush.interval.ms: 300
    log.flush.scheduler.interval.ms: 500
    producer.id.expiration.ms: 1000
    producer.id.expiration.check.interval.ms: 500
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - config:
      acks: all
      max.in.flight.requests.per.connection: 1
    sends:
      - { at: 0ms, to: orders-0 }
faults:
  - { session-expiry: b2, at: 1s, for: 2s }
  - { kill: b1, at: 1s, for: 2s }
  - { clock-offset: b3, at: 2s, for: 1s, by: -11524ms }
