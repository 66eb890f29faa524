name: swarm-bad-hardware
description: >-
  A swarm in which disks ignore fsync, clocks jump and machines lose power. Kafka guarantees little
  on such hardware, so expect much of each trial to be exempt from the checks.
mode: { pick: [zookeeper, kraft] }
timeouts: fast
duration: { pick: ["10s", "15s", "20s", "30s"] }
converge: 1m
cluster:
  zookeeper: { pick: [1, 3, 3, 3, 5] }
  brokers: { pick: [3, 3, 4, 5] }
  config:
    log.segment.bytes: { pick: [600, 4000, 1073741824] }
    log.flush.offset.checkpoint.interval.ms: { pick: [200, 60000] }
    replica.high.watermark.checkpoint.interval.ms: { pick: [500, 5000] }
    # Retention goes by each broker's wall clock.
    log.initial.task.delay.ms: 500
    log.retention.check.interval.ms: 1000
    log.retention.ms: { pick: [10000, 604800000] }
    # KRaft only.
    eligible.leader.replicas.enable: { pick: [true, false] }
    kraft.version: { pick: [0, 1] }
topics:
  - name: orders
    partitions: { between: [1, 4] }
    replicationFactor: 3
    config:
      min.insync.replicas: { pick: [2, 2, 1] }
producers:
  - count: { between: [1, 2] }
    rate: { pick: [5, 20, 50] }
    maxOpen: 100
consumers:
  - count: { between: [1, 2] }
nemesis:
  intensity: { pick: [low, medium, high] }
  reactive: eager
  kinds: [kill, power-off, partition, latency, slow-disk, lying-fsync, clock-offset, clock-drift, clock-jump]
