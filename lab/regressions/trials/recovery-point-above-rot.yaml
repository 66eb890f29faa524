name: recovery-point-above-rot
description: Recovery cuts a corrupt log below its recovery point, and the broker crashes again before it rewrites that checkpoint.
timeouts: fast
kafka: "3.6"
duration: 7s
cluster:
  zookeeper: 1
  config:
    log.initial.task.delay.ms: 1000
    log.flush.scheduler.interval.ms: 200
    log.flush.offset.checkpoint.interval.ms: 200
topics:
  - name: orders
    config: { min.insync.replicas: 2, flush.ms: 300 }
    replicas: [[1, 2, 3]]
producers: [{ rate: 5 }]
faults:
  - { kill: b3, at: 2s, for: 2s }
  - { bit-rot: b3, at: 3s, entries: 5 }
  - { kill: b3, at: 4500ms, for: 500ms }
