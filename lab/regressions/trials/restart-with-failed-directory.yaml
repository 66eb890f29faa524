name: restart-with-failed-directory
description: A KRaft broker restarts with a failed log directory before its partitions have changed.
timeouts: medium
duration: 5152631us
converge: 2m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    eligible.leader.replicas.enable: false
    log.dirs: data1,data2
    log.segment.bytes: 200
    log.retention.bytes: 300
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
    replicas: [ [ 1, 2, 3 ], [ 2, 3, 1 ], [ 3, 1, 2 ], [ 1, 2, 3 ] ]
producers:
  - config:
      acks: all
      max.in.flight.requests.per.connection: 1
    sends:
      - { at: 149631us, to: orders-1 }
      - { at: 549631us, to: orders-1 }
  - config:
      acks: all
      max.in.flight.requests.per.connection: 1
    sends:
      - { at: 100601us, to: orders-1 }
      - { at: 500601us, to: orders-1 }
  - config:
      acks: all
      max.in.flight.requests.per.connection: 1
    sends:
      - { at: 117918us, to: orders-1 }
      - { at: 517918us, to: orders-1 }
faults:
  - { session-expiry: ctl1, at: 1049631us, for: 2225ms }
  - { io-error: b3, at: 1274631us, for: 1.5s, directory: data2 }
  - { kill: b3, at: 1774631us, for: 500ms }
