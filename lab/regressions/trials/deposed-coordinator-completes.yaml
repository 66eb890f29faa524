name: deposed-coordinator-completes
description: A deposed transaction coordinator completes a transaction, and later loads its own log again.
timeouts: fast
duration: 10s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 5
  brokers: 5
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 3000
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 4000
    log.flush.interval.messages: 1
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - count: 2
    rate: 5
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 5
transfers:
  count: 3
  topic: orders
  accounts: 100
  rate: 5
  aborts: 40
  config:
    transaction.timeout.ms: 3000
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
  - count: 3
    group: billing
    assignor: roundrobin
    commit: before
    processing: 1ms
    config:
      isolation.level: read_committed
faults:
  - { fast-restart: b3, at: 106524us, for: 229ms }
  - {
      latency: b3,
      at: 1s,
      for: 6206008us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5",
      direction: out,
      by: 10ms
    }
  - {
      latency: b1,
      at: 1s,
      for: 6206008us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5",
      direction: in,
      by: 200ms
    }
  - { latency: ctl1, at: 1s, for: 6206008us, by: 200ms }
  - { kill: b4, at: 1438048us, for: 31ms }
  - { pause: b4, at: 1493237us, for: 1860ms }
  - { kill: b4, at: 2s, for: 6s }
  - { kill: ctl4, at: 2s, for: 500ms }
  - {
      reset: "b1, b2, b3, b4, b5",
      at: 2660101us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5, b1, b2, b3, b4, b5"
    }
  - { fast-restart: ctl5, at: 2672402us, for: 482ms }
  - { power-off: b1, at: 2872534us, for: 2167ms }
  - {
      reset: "b1, b2, b3, b4, b5",
      at: 3371739us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5, b1, b2, b3, b4, b5"
    }
  - { power-off: ctl3, at: 3375222us, for: 97ms }
  - {
      reset: "b1, b2, b3, b4, b5",
      at: 3531209us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5, b1, b2, b3, b4, b5"
    }
  - { pause: ctl5, at: 5057117us, for: 1172ms }
  - {
      reset: "b1, b2, b3, b4, b5",
      at: 5563927us,
      peers: "ctl1, ctl2, ctl3, ctl4, ctl5, b1, b2, b3, b4, b5"
    }
  - { kill: ctl3, at: 5728098us, for: 1738ms }
  - { fast-restart: b3, at: 6423179us, for: 8ms }
  - { pause: b5, at: 6523402us, for: 188ms }
  - { clog: b5, at: 6722305us, for: 1366ms }
