name: retry-of-deleted-record
description: A leader acknowledges the retry of a record that retention has deleted. Its followers have that offset from an earlier epoch.
scaleTcp: true
kafka: "3.6"
duration: 35517ms
converge: 6m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    log.flush.interval.messages: 1
  zookeeperConfig:
    minSessionTimeoutTicks: 10
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      retention.ms: 9375
    replicas: [ [ 3, 1, 2 ] ]
producers:
  - sends:
      - { at: 25442544us, to: orders-0 }
      - { at: 27442544us, to: orders-0 }
      - { at: 34399012us, to: orders-0 }
faults:
  - { kill: b3, at: 100ms, for: 6804ms }
  - { stop: b2, at: 421ms, for: 6702937us }
  - { crash-point: b3, at: 27307937us, for: 456ms, by: power-off }
  - { power-off: b1, at: 34239937us, for: 10ms }
  - { power-off: b2, at: 34239937us, for: 10ms }
