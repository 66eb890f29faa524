name: eligible-with-hole
description: An eligible replica has a hole in its log.
timeouts: fast
kafka: "4.4"
duration: 20s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  brokers: 4
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 10000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    replicationFactor: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 3, keys: 0, config: { acks: "1", max.in.flight.requests.per.connection: 5 } }
consumers:
  - { reassignEvery: 3s, config: { isolation.level: read_uncommitted, metadata.max.age.ms: 5000 } }
  - count: 0
    group: billing
    static: true
    assignor: cooperative-sticky
    commit: after
    processing: 10ms
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 5000
faults:
  - { partition: b4, at: 994803us, for: 475ms, direction: out }
  - { slow-disk: b1, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b2, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b3, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b4, at: 1s, for: 1m, by: 300ms }
  - { latency: b3, at: 1s, for: 8155864us, direction: in, by: 2ms }
  - { latency: ctl3, at: 1s, for: 8155864us, peers: "b1, b2, b3, b4", direction: out, by: 10ms }
  - { partition: b3, at: 1312ms, for: 658ms, peers: b4, direction: in }
  - { partition: b1, at: 1312ms, for: 658ms, peers: b2, direction: in }
  - { partition: b4, at: 1312ms, for: 658ms, peers: b3, direction: in }
  - { partition: b2, at: 1312ms, for: 658ms, peers: b1, direction: in }
  - { power-off: b1, at: 1547903us, for: 142ms }
  - { partition: b3, at: 2s, for: 3s, peers: "ctl1, ctl2, ctl3, b1, b2, b3, b4" }
  - { power-off: ctl1, at: 2216955us, for: 677ms }
  - { power-off: ctl2, at: 2216955us, for: 677ms }
  - { power-off: ctl3, at: 2216955us, for: 677ms }
  - { power-off: ctl2, at: 2901311us, for: 188ms }
  - { power-off: ctl3, at: 3126238us, for: 549ms }
  - { clog: b4, at: 3774535us, for: 1.4s, direction: out }
  - { partition: b4, at: 4s, for: 3s, peers: "ctl1, ctl2, ctl3, b1, b2, b3, b4" }
  - { pause: b3, at: 5133207us, for: 1.9s }
  - { clog: b2, at: 5133712us, for: 1536ms }
  - { power-off: ctl1, at: 5419915us, for: 1233ms }
  - { pause: b4, at: 6514538us, for: 871ms }
  - { reset: b2, at: 6771ms }
  - { pause: ctl3, at: 7154863us, for: 21ms }
  - { fast-restart: b2, at: 7250379us, for: 426ms }
  - { pause: b2, at: 7683413us, for: 1037ms }
  - { session-expiry: b4, at: 8574358us, for: 1546ms }
  - { power-off: b4, at: 8578920us, for: 403ms }
  - { partition: b1, at: 8951361us, for: 736819us, peers: "ctl1, ctl2, ctl3" }
  - { partition: b2, at: 8951361us, for: 182143us, peers: "ctl1, ctl2, ctl3" }
  - { latency: b1, at: 9155864us, for: 7020029us, peers: "ctl1, ctl2, ctl3", direction: in, by: 10ms }
  - { latency: ctl3, at: 9155864us, for: 7020029us, by: 10ms }
  - { power-off: b1, at: 9326680us, for: 931ms }
  - { stop: b4, at: 9512007us, for: 1429ms }
  - { reset: b1, at: 9687180us, peers: "ctl1, ctl2, ctl3" }
  - { clog: ctl3, at: 9914355us, for: 544ms, peers: "p1, p2, p3, c1", direction: out }
  - { power-off: ctl3, at: 10352501us, for: 2122ms }
  - { pause: ctl1, at: 10865808us, for: 51ms }
  - { clock-drift: b1, at: 12s, for: 258ms, ppm: 50000 }
  - { latency: b4, at: 12448960us, for: 1589ms, peers: "ctl1, ctl2, ctl3", by: 100ms, jitter: 100ms }
  - { fast-restart: ctl1, at: 12449363us, for: 296ms }
  - { pause: ctl1, at: 12476374us, for: 175ms }
  - { pause: b3, at: 13034864us, for: 538ms }
  - { partition: b2, at: 13779361us, for: 784438us, peers: "ctl1, ctl2, ctl3" }
  - { partition: b1, at: 13779361us, for: 31983us, peers: "ctl1, ctl2, ctl3" }
  - { stop: b3, at: 13807ms, for: 1058ms }
  - { stop: b4, at: 14097589us, for: 1207ms }
  - { fast-restart: b1, at: 14289160us, for: 313ms }
  - { reset: b2, at: 14562799us, peers: "ctl1, ctl2, ctl3" }
  - { power-off: b4, at: 14644ms, for: 3038ms }
  - { clog: b1, at: 14678637us, for: 246ms, peers: "b1, b2, b3, b4" }
  - { fast-restart: ctl2, at: 15734619us, for: 54ms }
  - { clog: ctl2, at: 15747012us, for: 946ms }
  - { latency: ctl2, at: 16175893us, for: 3824107us, direction: out, by: 10ms }
  - { latency: b4, at: 16175893us, for: 3824107us, by: 50ms }
  - { pause: b2, at: 16311979us, for: 1189ms }
  - { power-off: b1, at: 16313729us, for: 329ms }
  - { power-off: b1, at: 16405636us, for: 571ms }
  - { power-off: ctl1, at: 16675311us, for: 35ms }
  - { power-off: ctl2, at: 16675311us, for: 35ms }
  - { power-off: ctl3, at: 16675311us, for: 35ms }
  - { pause: ctl1, at: 17103609us, for: 2229ms }
  - { power-off: b2, at: 17560452us, for: 1612ms }
  - { pause: ctl1, at: 17898367us, for: 217ms }
  - { fast-restart: b1, at: 18554845us, for: 259ms }
  - { pause: b2, at: 19445390us, for: 3922ms }
  - { delay-messages: ctl1, at: 19713ms, for: 39ms, type: FetchMetadata.response, rate: 5%, times: 1, by: 3046ms }
admin:
  - { at: 15499ms, add-partitions: payments, count: 4 }
  - { at: 11032ms, add-partitions: payments, count: 3 }
  - { at: 13818ms, reassign: payments-0, to: [ 1, 3, 4 ] }
checkRecovery: true
