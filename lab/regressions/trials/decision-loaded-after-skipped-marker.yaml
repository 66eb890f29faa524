name: decision-loaded-after-skipped-marker
description: A coordinator loads a decision of a producer whose previous transaction completed without one of its markers.
timeouts: fast
kafka: "4.4"
duration: 30s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 4
  racks:
    - a
    - b
    - c
  config:
    kraft.version: 0
    controller.quorum.retry.backoff.ms: 60
    metadata.max.idle.interval.ms: 1000
    metadata.log.max.record.bytes.between.snapshots: 20971520
    metadata.log.max.snapshot.interval.ms: 3750
    initial.broker.registration.timeout.ms: 4500
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 10000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleanup.policy: compact
    log.cleaner.backoff.ms: 1000
    log.cleaner.min.cleanable.ratio: 0.9
    offsets.topic.num.partitions: 5
    group.initial.rebalance.delay.ms: 600
    group.consumer.assignors: range,uniform
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.fetchesOneMetadataBatch: true
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
      segment.ms: 3750
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - rate: 20
    keys: 3
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
      client.rack: a
  - count: 3
    group: billing
    static: true
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      group.protocol: consumer
      client.rack: a
faults:
  - { fast-restart: b3, at: 54899us, for: 289ms }
  - { pause: b2, at: 108481us, for: 708ms }
  - { delay-messages: "b1, b2, b3, b4", at: 1s, for: 1m, type: AlterPartition.response, by: 1s }
  - { latency: ctl3, at: 1s, for: 2992532us, peers: "b1, b2, b3, b4", direction: out, by: 50ms }
  - { latency: b4, at: 1s, for: 2992532us, direction: in, by: 2ms }
  - { pause: ctl2, at: 1794422us, for: 1054ms }
  - { pause: t3, at: 1846154us, for: 1079ms }
  - { pause: b3, at: 2651983us, for: 650ms }
  - { pause: b1, at: 3315175us, for: 287ms }
  - { stop: b4, at: 3705242us, for: 500ms }
  - { fast-restart: b4, at: 3739171us, for: 306ms }
  - { fast-restart: b2, at: 3755562us, for: 70ms }
  - { pause: b2, at: 3860831us, for: 694ms }
  - { latency: b1, at: 3992532us, for: 1121536us, peers: "b1, b2, b3, b4", direction: in, by: 2ms }
  - {
      latency: ctl1,
      at: 3992532us,
      for: 1121536us,
      peers: "b1, b2, b3, b4",
      direction: out,
      by: 50ms
    }
  - { latency: ctl3, at: 5114068us, for: 2916295us, direction: in, by: 2ms }
  - { latency: b2, at: 5114068us, for: 2916295us, by: 2ms }
  - { clog: b1, at: 5328344us, for: 740ms, peers: "ctl1, ctl2, ctl3", direction: in }
  - { pause: ctl1, at: 5384446us, for: 485ms }
  - { pause: b1, at: 6076653us, for: 578ms }
  - { pause: b4, at: 6292049us, for: 1397ms }
  - { fast-restart: b3, at: 6488327us, for: 39ms }
  - { stop: b3, at: 6509728us, for: 500ms }
  - { pause: b4, at: 7694137us, for: 7ms }
  - { clog: b1, at: 7963101us, for: 3.3s, peers: "b1, b2, b3, b4" }
  - { latency: b1, at: 8030363us, for: 15592550us, direction: out, by: 50ms }
  - { latency: ctl3, at: 8030363us, for: 15592550us, direction: out, by: 200ms }
  - { fast-restart: b3, at: 8166571us, for: 183ms }
  - { pause: b2, at: 8351394us, for: 321ms }
  - { pause: b3, at: 8357884us, for: 567ms }
  - { fast-restart: ctl1, at: 9433294us, for: 286ms }
  - { fast-restart: b2, at: 9814465us, for: 40ms }
  - { fast-restart: ctl2, at: 9926493us, for: 95ms }
  - { clog: b4, at: 11562097us, for: 3625ms, peers: "ctl1, ctl2, ctl3" }
  - { fast-restart: b1, at: 11646718us, for: 441ms }
  - { reset: ctl1, at: 11701769us, peers: "b1, b2, b3, b4" }
  - { fast-restart: b3, at: 12006076us, for: 407ms }
  - { fast-restart: b1, at: 12155088us, for: 452ms }
  - { stop: c3, at: 12367ms, for: 1021ms }
  - { pause: ctl1, at: 12458164us, for: 215ms }
  - { stop: b2, at: 12673462us, for: 500ms }
  - { pause: b1, at: 13867155us, for: 483ms }
  - { pause: ctl1, at: 14415681us, for: 580ms }
  - { fast-restart: p1, at: 15078ms, for: 28ms }
  - { fast-restart: ctl2, at: 15120219us, for: 94ms }
  - { stop: b4, at: 16192234us, for: 500ms }
  - { pause: b4, at: 16721882us, for: 1862ms }
  - { pause: b2, at: 17074657us, for: 1867ms }
  - { fast-restart: b1, at: 17348436us, for: 119ms }
  - { pause: ctl1, at: 17872748us, for: 441ms }
  - { reset: ctl1, at: 18612978us, peers: "ctl1, ctl2, ctl3" }
  - { stop: b4, at: 18923239us, for: 500ms }
  - { clog: b2, at: 19227ms, for: 1846ms, peers: "ctl1, ctl2, ctl3" }
  - { fast-restart: b3, at: 19425106us, for: 85ms }
  - { fast-restart: ctl1, at: 19544904us, for: 287ms }
  - { pause: ctl2, at: 19970508us, for: 609ms }
  - {
      delay-messages: b3,
      at: 20101ms,
      for: 1880ms,
      type: FetchMetadata.request,
      times: 11,
      by: 298ms
    }
  - { reset: b1, at: 20533ms, peers: "ctl1, ctl2, ctl3" }
  - { clock-drift: b2, at: 21946ms, for: 420ms, ppm: 50000 }
  - { pause: ctl1, at: 22071931us, for: 1702ms }
  - { latency: b2, at: 23622913us, for: 3415235us, peers: "b1, b2, b3, b4", by: 10ms }
  - {
      latency: ctl2,
      at: 23622913us,
      for: 3415235us,
      peers: "b1, b2, b3, b4",
      direction: out,
      by: 10ms
    }
  - { fast-restart: ctl2, at: 23867343us, for: 322ms }
  - { fast-restart: b4, at: 24031523us, for: 365ms }
  - { pause: b3, at: 24044ms, for: 470ms }
  - { clog: b2, at: 25868396us, for: 441ms, peers: "b1, b2, b3, b4" }
  - { clog: b4, at: 25953756us, for: 722ms, peers: "b1, b2, b3, b4" }
  - { fast-restart: ctl3, at: 26157501us, for: 286ms }
  - { fast-restart: ctl1, at: 26621697us, for: 86ms }
  - { fast-restart: b4, at: 26645185us, for: 35ms }
  - { pause: b4, at: 26694619us, for: 722ms }
  - { latency: b2, at: 27038148us, for: 2961852us, peers: "ctl1, ctl2, ctl3", by: 50ms }
  - {
      latency: ctl1,
      at: 27038148us,
      for: 2961852us,
      peers: "ctl1, ctl2, ctl3",
      direction: out,
      by: 2ms
    }
  - { pause: b2, at: 28056252us, for: 594ms }
  - { fast-restart: b3, at: 28368288us, for: 447ms }
  - { stop: b3, at: 28866986us, for: 500ms }
  - { stop: b3, at: 29923361us, for: 500ms }
transfers:
  count: 3
  topic: payments
  accounts: 3
  rate: 5
  aborts: 40
  config:
    transaction.timeout.ms: 60000
