name: deposed-before-registration
description: A transaction coordinator loads a shortened log, and is deposed before its broker registers.
timeouts: fast
phase: 0
duration: 20s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 5
  config:
    kraft.version: 1
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: true
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 4000
    log.retention.ms: 10000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: false
    feature.alterPartition: true
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: false
topics:
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - rate: 20
    keys: 0
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 0
    sends:
      - { at: 75943us, to: payments-0 }
      - { at: 175943us, to: payments-0 }
      - { at: 275943us, to: payments-0 }
      - { at: 375943us, to: payments-0 }
      - { at: 475943us, to: payments-0 }
      - { at: 575943us, to: payments-0 }
      - { at: 675943us, to: payments-0 }
      - { at: 775943us, to: payments-0 }
      - { at: 875943us, to: payments-0 }
      - { at: 975943us, to: payments-0 }
      - { at: 1075943us, to: payments-0 }
      - { at: 1175943us, to: payments-0 }
      - { at: 1275943us, to: payments-0 }
      - { at: 1375943us, to: payments-0 }
      - { at: 1475943us, to: payments-0 }
      - { at: 1575943us, to: payments-0 }
      - { at: 1675943us, to: payments-0 }
      - { at: 1775943us, to: payments-0 }
      - { at: 1875943us, to: payments-0 }
      - { at: 1975943us, to: payments-0 }
      - { at: 2075943us, to: payments-0 }
      - { at: 2175943us, to: payments-0 }
      - { at: 2275943us, to: payments-0 }
      - { at: 2375943us, to: payments-0 }
      - { at: 2475943us, to: payments-0 }
      - { at: 2575943us, to: payments-0 }
      - { at: 2675943us, to: payments-0 }
      - { at: 2775943us, to: payments-0 }
      - { at: 2875943us, to: payments-0 }
      - { at: 2975943us, to: payments-0 }
      - { at: 3075943us, to: payments-0 }
      - { at: 3175943us, to: payments-0 }
      - { at: 3275943us, to: payments-0 }
      - { at: 3375943us, to: payments-0 }
      - { at: 3475943us, to: payments-0 }
      - { at: 3575943us, to: payments-0 }
      - { at: 3675943us, to: payments-0 }
      - { at: 3775943us, to: payments-0 }
      - { at: 3875943us, to: payments-0 }
      - { at: 3975943us, to: payments-0 }
      - { at: 4075943us, to: payments-0 }
      - { at: 4175943us, to: payments-0 }
      - { at: 4275943us, to: payments-0 }
      - { at: 4375943us, to: payments-0 }
      - { at: 4475943us, to: payments-0 }
      - { at: 4575943us, to: payments-0 }
      - { at: 4675943us, to: payments-0 }
      - { at: 4775943us, to: payments-0 }
      - { at: 4875943us, to: payments-0 }
      - { at: 4975943us, to: payments-0 }
      - { at: 5075943us, to: payments-0 }
      - { at: 5175943us, to: payments-0 }
      - { at: 5275943us, to: payments-0 }
      - { at: 5375943us, to: payments-0 }
      - { at: 5475943us, to: payments-0 }
      - { at: 5575943us, to: payments-0 }
      - { at: 5675943us, to: payments-0 }
      - { at: 5775943us, to: payments-0 }
      - { at: 5875943us, to: payments-0 }
      - { at: 5975943us, to: payments-0 }
      - { at: 6075943us, to: payments-0 }
      - { at: 6175943us, to: payments-0 }
      - { at: 6275943us, to: payments-0 }
      - { at: 6375943us, to: payments-0 }
      - { at: 6475943us, to: payments-0 }
      - { at: 6575943us, to: payments-0 }
      - { at: 6675943us, to: payments-0 }
      - { at: 6775943us, to: payments-0 }
      - { at: 12175943us, to: payments-0 }
      - { at: 12275943us, to: payments-0 }
      - { at: 12375943us, to: payments-0 }
      - { at: 12475943us, to: payments-0 }
      - { at: 12575943us, to: payments-0 }
      - { at: 12675943us, to: payments-0 }
      - { at: 12775943us, to: payments-0 }
      - { at: 12875943us, to: payments-0 }
      - { at: 12975943us, to: payments-0 }
      - { at: 13075943us, to: payments-0 }
      - { at: 13175943us, to: payments-0 }
      - { at: 13275943us, to: payments-0 }
      - { at: 13375943us, to: payments-0 }
      - { at: 13475943us, to: payments-0 }
      - { at: 13575943us, to: payments-0 }
      - { at: 13675943us, to: payments-0 }
      - { at: 13775943us, to: payments-0 }
      - { at: 13875943us, to: payments-0 }
      - { at: 13975943us, to: payments-0 }
      - { at: 14075943us, to: payments-0 }
      - { at: 14175943us, to: payments-0 }
      - { at: 14275943us, to: payments-0 }
      - { at: 14375943us, to: payments-0 }
      - { at: 14475943us, to: payments-0 }
      - { at: 14575943us, to: payments-0 }
      - { at: 14675943us, to: payments-0 }
      - { at: 14775943us, to: payments-0 }
      - { at: 14875943us, to: payments-0 }
      - { at: 14975943us, to: payments-0 }
      - { at: 15075943us, to: payments-0 }
      - { at: 15175943us, to: payments-0 }
      - { at: 15275943us, to: payments-0 }
      - { at: 15375943us, to: payments-0 }
      - { at: 15475943us, to: payments-0 }
      - { at: 15575943us, to: payments-0 }
      - { at: 15675943us, to: payments-0 }
      - { at: 15775943us, to: payments-0 }
      - { at: 15875943us, to: payments-0 }
      - { at: 15975943us, to: payments-0 }
      - { at: 16075943us, to: payments-0 }
      - { at: 16175943us, to: payments-0 }
      - { at: 16275943us, to: payments-0 }
      - { at: 16375943us, to: payments-0 }
      - { at: 16475943us, to: payments-0 }
      - { at: 16575943us, to: payments-0 }
      - { at: 16675943us, to: payments-0 }
      - { at: 16775943us, to: payments-0 }
      - { at: 16875943us, to: payments-0 }
      - { at: 16975943us, to: payments-0 }
      - { at: 17075943us, to: payments-0 }
      - { at: 17175943us, to: payments-0 }
      - { at: 17275943us, to: payments-0 }
      - { at: 17375943us, to: payments-0 }
  - rate: 20
    keys: 0
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 0
    sends:
      - { at: 58656us, to: payments-0 }
      - { at: 158656us, to: payments-0 }
      - { at: 258656us, to: payments-0 }
      - { at: 358656us, to: payments-0 }
      - { at: 458656us, to: payments-0 }
      - { at: 558656us, to: payments-0 }
      - { at: 658656us, to: payments-0 }
      - { at: 758656us, to: payments-0 }
      - { at: 858656us, to: payments-0 }
      - { at: 958656us, to: payments-0 }
      - { at: 1058656us, to: payments-0 }
      - { at: 1158656us, to: payments-0 }
      - { at: 1258656us, to: payments-0 }
      - { at: 1358656us, to: payments-0 }
      - { at: 1458656us, to: payments-0 }
      - { at: 1558656us, to: payments-0 }
      - { at: 1658656us, to: payments-0 }
      - { at: 1758656us, to: payments-0 }
      - { at: 1858656us, to: payments-0 }
      - { at: 1958656us, to: payments-0 }
      - { at: 2058656us, to: payments-0 }
      - { at: 2158656us, to: payments-0 }
      - { at: 2258656us, to: payments-0 }
      - { at: 2358656us, to: payments-0 }
      - { at: 2458656us, to: payments-0 }
      - { at: 2558656us, to: payments-0 }
      - { at: 2658656us, to: payments-0 }
      - { at: 2758656us, to: payments-0 }
      - { at: 2858656us, to: payments-0 }
      - { at: 2958656us, to: payments-0 }
      - { at: 3058656us, to: payments-0 }
      - { at: 3158656us, to: payments-0 }
      - { at: 3258656us, to: payments-0 }
      - { at: 3358656us, to: payments-0 }
      - { at: 3458656us, to: payments-0 }
      - { at: 3558656us, to: payments-0 }
      - { at: 3658656us, to: payments-0 }
      - { at: 3758656us, to: payments-0 }
      - { at: 3858656us, to: payments-0 }
      - { at: 3958656us, to: payments-0 }
      - { at: 4058656us, to: payments-0 }
      - { at: 4158656us, to: payments-0 }
      - { at: 4258656us, to: payments-0 }
      - { at: 4358656us, to: payments-0 }
      - { at: 4458656us, to: payments-0 }
      - { at: 4558656us, to: payments-0 }
      - { at: 4658656us, to: payments-0 }
      - { at: 4758656us, to: payments-0 }
      - { at: 4858656us, to: payments-0 }
      - { at: 4958656us, to: payments-0 }
      - { at: 5058656us, to: payments-0 }
      - { at: 5158656us, to: payments-0 }
      - { at: 5258656us, to: payments-0 }
      - { at: 5358656us, to: payments-0 }
      - { at: 5458656us, to: payments-0 }
      - { at: 5558656us, to: payments-0 }
      - { at: 5658656us, to: payments-0 }
      - { at: 5758656us, to: payments-0 }
      - { at: 5858656us, to: payments-0 }
      - { at: 5958656us, to: payments-0 }
      - { at: 6058656us, to: payments-0 }
      - { at: 6158656us, to: payments-0 }
      - { at: 6258656us, to: payments-0 }
      - { at: 6358656us, to: payments-0 }
      - { at: 6458656us, to: payments-0 }
      - { at: 12058656us, to: payments-0 }
      - { at: 12158656us, to: payments-0 }
      - { at: 12258656us, to: payments-0 }
      - { at: 12358656us, to: payments-0 }
      - { at: 12458656us, to: payments-0 }
      - { at: 12558656us, to: payments-0 }
      - { at: 12658656us, to: payments-0 }
      - { at: 12758656us, to: payments-0 }
      - { at: 12858656us, to: payments-0 }
      - { at: 12958656us, to: payments-0 }
      - { at: 13058656us, to: payments-0 }
      - { at: 13158656us, to: payments-0 }
      - { at: 13258656us, to: payments-0 }
      - { at: 13358656us, to: payments-0 }
      - { at: 13458656us, to: payments-0 }
      - { at: 13558656us, to: payments-0 }
      - { at: 13658656us, to: payments-0 }
      - { at: 13758656us, to: payments-0 }
      - { at: 13858656us, to: payments-0 }
      - { at: 13958656us, to: payments-0 }
      - { at: 14058656us, to: payments-0 }
      - { at: 14158656us, to: payments-0 }
      - { at: 14258656us, to: payments-0 }
      - { at: 14358656us, to: payments-0 }
      - { at: 14458656us, to: payments-0 }
      - { at: 14558656us, to: payments-0 }
      - { at: 14658656us, to: payments-0 }
      - { at: 14758656us, to: payments-0 }
      - { at: 14858656us, to: payments-0 }
      - { at: 14958656us, to: payments-0 }
      - { at: 15058656us, to: payments-0 }
      - { at: 15158656us, to: payments-0 }
      - { at: 15258656us, to: payments-0 }
      - { at: 15358656us, to: payments-0 }
      - { at: 15458656us, to: payments-0 }
      - { at: 15558656us, to: payments-0 }
      - { at: 15658656us, to: payments-0 }
      - { at: 15758656us, to: payments-0 }
      - { at: 15858656us, to: payments-0 }
      - { at: 15958656us, to: payments-0 }
      - { at: 16058656us, to: payments-0 }
      - { at: 16158656us, to: payments-0 }
      - { at: 16258656us, to: payments-0 }
      - { at: 16358656us, to: payments-0 }
      - { at: 16458656us, to: payments-0 }
      - { at: 16558656us, to: payments-0 }
      - { at: 16658656us, to: payments-0 }
      - { at: 16758656us, to: payments-0 }
      - { at: 16858656us, to: payments-0 }
      - { at: 16958656us, to: payments-0 }
      - { at: 17058656us, to: payments-0 }
      - { at: 17158656us, to: payments-0 }
      - { at: 17258656us, to: payments-0 }
      - { at: 17358656us, to: payments-0 }
      - { at: 17458656us, to: payments-0 }
  - rate: 20
    keys: 0
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 0
    sends:
      - { at: 97061us, to: payments-0 }
      - { at: 197061us, to: payments-0 }
      - { at: 297061us, to: payments-0 }
      - { at: 397061us, to: payments-0 }
      - { at: 497061us, to: payments-0 }
      - { at: 597061us, to: payments-0 }
      - { at: 697061us, to: payments-0 }
      - { at: 797061us, to: payments-0 }
      - { at: 897061us, to: payments-0 }
      - { at: 997061us, to: payments-0 }
      - { at: 1097061us, to: payments-0 }
      - { at: 1197061us, to: payments-0 }
      - { at: 1297061us, to: payments-0 }
      - { at: 1397061us, to: payments-0 }
      - { at: 1497061us, to: payments-0 }
      - { at: 1597061us, to: payments-0 }
      - { at: 1697061us, to: payments-0 }
      - { at: 1797061us, to: payments-0 }
      - { at: 1897061us, to: payments-0 }
      - { at: 1997061us, to: payments-0 }
      - { at: 2097061us, to: payments-0 }
      - { at: 2197061us, to: payments-0 }
      - { at: 2297061us, to: payments-0 }
      - { at: 2397061us, to: payments-0 }
      - { at: 2497061us, to: payments-0 }
      - { at: 2597061us, to: payments-0 }
      - { at: 2697061us, to: payments-0 }
      - { at: 2797061us, to: payments-0 }
      - { at: 2897061us, to: payments-0 }
      - { at: 2997061us, to: payments-0 }
      - { at: 3097061us, to: payments-0 }
      - { at: 3197061us, to: payments-0 }
      - { at: 3297061us, to: payments-0 }
      - { at: 3397061us, to: payments-0 }
      - { at: 3497061us, to: payments-0 }
      - { at: 3597061us, to: payments-0 }
      - { at: 3697061us, to: payments-0 }
      - { at: 3797061us, to: payments-0 }
      - { at: 3897061us, to: payments-0 }
      - { at: 3997061us, to: payments-0 }
      - { at: 4097061us, to: payments-0 }
      - { at: 4197061us, to: payments-0 }
      - { at: 4297061us, to: payments-0 }
      - { at: 4397061us, to: payments-0 }
      - { at: 4497061us, to: payments-0 }
      - { at: 4597061us, to: payments-0 }
      - { at: 4697061us, to: payments-0 }
      - { at: 4797061us, to: payments-0 }
      - { at: 4897061us, to: payments-0 }
      - { at: 4997061us, to: payments-0 }
      - { at: 5097061us, to: payments-0 }
      - { at: 5197061us, to: payments-0 }
      - { at: 5297061us, to: payments-0 }
      - { at: 5397061us, to: payments-0 }
      - { at: 5497061us, to: payments-0 }
      - { at: 5597061us, to: payments-0 }
      - { at: 5697061us, to: payments-0 }
      - { at: 5797061us, to: payments-0 }
      - { at: 5897061us, to: payments-0 }
      - { at: 5997061us, to: payments-0 }
      - { at: 6097061us, to: payments-0 }
      - { at: 6197061us, to: payments-0 }
      - { at: 6297061us, to: payments-0 }
      - { at: 6397061us, to: payments-0 }
      - { at: 6497061us, to: payments-0 }
      - { at: 6597061us, to: payments-0 }
      - { at: 6697061us, to: payments-0 }
      - { at: 7997061us, to: payments-0 }
      - { at: 9997061us, to: payments-0 }
      - { at: 10097061us, to: payments-0 }
      - { at: 12197061us, to: payments-0 }
      - { at: 12297061us, to: payments-0 }
      - { at: 12397061us, to: payments-0 }
      - { at: 12497061us, to: payments-0 }
      - { at: 12597061us, to: payments-0 }
      - { at: 12697061us, to: payments-0 }
      - { at: 12797061us, to: payments-0 }
      - { at: 12897061us, to: payments-0 }
      - { at: 12997061us, to: payments-0 }
      - { at: 13097061us, to: payments-0 }
      - { at: 13197061us, to: payments-0 }
      - { at: 13297061us, to: payments-0 }
      - { at: 13397061us, to: payments-0 }
      - { at: 13497061us, to: payments-0 }
      - { at: 13597061us, to: payments-0 }
      - { at: 13697061us, to: payments-0 }
      - { at: 13797061us, to: payments-0 }
      - { at: 13897061us, to: payments-0 }
      - { at: 13997061us, to: payments-0 }
      - { at: 14097061us, to: payments-0 }
      - { at: 14197061us, to: payments-0 }
      - { at: 14297061us, to: payments-0 }
      - { at: 14397061us, to: payments-0 }
      - { at: 14497061us, to: payments-0 }
      - { at: 14597061us, to: payments-0 }
      - { at: 14697061us, to: payments-0 }
      - { at: 14797061us, to: payments-0 }
      - { at: 14897061us, to: payments-0 }
      - { at: 14997061us, to: payments-0 }
      - { at: 15097061us, to: payments-0 }
      - { at: 15197061us, to: payments-0 }
      - { at: 15297061us, to: payments-0 }
      - { at: 15397061us, to: payments-0 }
      - { at: 15497061us, to: payments-0 }
      - { at: 15597061us, to: payments-0 }
      - { at: 15697061us, to: payments-0 }
      - { at: 15797061us, to: payments-0 }
      - { at: 15897061us, to: payments-0 }
      - { at: 15997061us, to: payments-0 }
      - { at: 16097061us, to: payments-0 }
      - { at: 16197061us, to: payments-0 }
      - { at: 16297061us, to: payments-0 }
      - { at: 16397061us, to: payments-0 }
      - { at: 16497061us, to: payments-0 }
      - { at: 16597061us, to: payments-0 }
      - { at: 16697061us, to: payments-0 }
      - { at: 16797061us, to: payments-0 }
      - { at: 16897061us, to: payments-0 }
      - { at: 16997061us, to: payments-0 }
      - { at: 17097061us, to: payments-0 }
      - { at: 17197061us, to: payments-0 }
      - { at: 17297061us, to: payments-0 }
      - { at: 17397061us, to: payments-0 }
      - { at: 17497061us, to: payments-0 }
transfers:
  count: 3
  topic: payments
  accounts: 10
  rate: 5
  aborts: 10
  config:
    transaction.timeout.ms: 1000
consumers:
  - group: billing
    assignor: roundrobin
    processing: 1ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
faults:
  - { kill: ctl3, at: 55559us, for: 524ms }
  - { clock-drift: ctl2, at: 2371ms, for: 559ms, ppm: 200 }
  - { clog: "b5, b1, b2", at: 2844ms, for: 730ms }
  - {
      delay-messages: b2,
      at: 4002ms,
      for: 3386ms,
      type: FetchMetadata.request,
      rate: 20%,
      times: 4,
      by: 1852ms
    }
  - { fast-restart: b3, at: 4075362us, for: 195ms }
  - { kill: b3, at: 4276453us, for: 1009ms }
  - { power-off: ctl1, at: 4831232us, for: 620ms }
  - { power-off: ctl2, at: 4831232us, for: 620ms }
  - { power-off: ctl3, at: 4831232us, for: 620ms }
  - { partition: ctl3, at: 6091745us, for: 442ms }
  - { power-off: ctl3, at: 6222558us, for: 1022ms }
  - { stop: b1, at: 7308ms, for: 318ms }
  - { latency: b4, at: 7961ms, for: 686ms, peers: "b1, b2, b3, b4, b5", by: 500ms, jitter: 500ms }
  - { kill: b4, at: 7983608us, for: 1258ms }
  - { power-off: c1, at: 9319ms, for: 592ms }
  - { partition: b4, at: 9327151us, for: 1388ms, peers: "p1, p2, p3, t1, t2, t3, c1" }
  - { kill: b1, at: 9349232us, for: 2450ms }
  - { partition: b4, at: 9625746us, for: 749ms, peers: "ctl1, ctl2, ctl3" }
  - { fast-restart: ctl3, at: 9715806us, for: 362ms }
  - { power-off: b5, at: 9919171us, for: 632ms }
  - { partition: ctl1, at: 10472402us, for: 1901ms, peers: "p1, p2, p3, t1, t2, t3, c1" }
  - { partition: ctl3, at: 10472613us, for: 743ms, peers: "ctl1, ctl2, ctl3", direction: out }
  - { partition: b5, at: 10925ms, for: 2683ms, peers: "ctl1, ctl2, ctl3", direction: out }
  - {
      latency: b3,
      at: 11435165us,
      for: 4433891us,
      peers: "ctl1, ctl2, ctl3",
      direction: out,
      by: 2ms
    }
  - { latency: ctl1, at: 11435165us, for: 4433891us, peers: "b1, b2, b3, b4, b5", by: 10ms }
  - { kill: b1, at: 11843591us, for: 667ms }
  - { kill: b3, at: 12312945us, for: 104ms }
  - { power-off: b4, at: 12482128us, for: 566ms }
  - { power-off: ctl1, at: 12518435us, for: 631ms }
  - { power-off: ctl2, at: 12518435us, for: 631ms }
  - { power-off: ctl3, at: 12518435us, for: 631ms }
admin:
  - { at: 1523ms, remove-voter: ctl2 }
  - { at: 3261ms, add-voter: ctl2 }
