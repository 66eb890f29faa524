name: epochs-forgotten-below-log-start
description: A follower whose retention is ahead of its leader's leads again in an old epoch, and then truncates below its own log start.
timeouts: fast
scaleTcp: true
kafka: "4.2"
duration: 7s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    min.insync.replicas: 2
    log.roll.ms: 500
    log.retention.check.interval.ms: 800
    log.initial.task.delay.ms: 200
    log.flush.interval.messages: 1
    feature.fetchesOneMetadataBatch: true
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      retention.ms: 1000
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 3880ms, to: orders-0 }
      - { at: 4880ms, to: orders-0 }
faults:
  - { power-off: b1, at: 3.1s, for: 850ms }
  - { power-off: b1, at: 5s, for: 100ms }
