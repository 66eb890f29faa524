name: timeout-below-reconnect-backoff
description: An observer reconnects to the voters although its requests time out during the reconnect backoff.
timeouts: fast
duration: 12s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    kraft.version: 1
    controller.quorum.fetch.timeout.ms: 1000
    controller.quorum.request.timeout.ms: 250
    controller.quorum.retry.backoff.ms: 10
topics:
  - name: orders
producers:
  - rate: 1
faults:
  - { partition: ctl1, at: 3s, for: 4s }
  - { kill: ctl2, at: 4s, for: 1s }
admin:
  - { at: 1s, remove-voter: ctl1 }
  - { at: 9s, add-voter: ctl1 }
