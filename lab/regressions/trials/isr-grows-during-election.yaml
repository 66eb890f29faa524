name: isr-grows-during-election
description: A leader adds a replica to the ISR while the controller looks for a new leader.
timeouts: fast
phase: 0
duration: 25s
converge: 1m
cluster:
  zookeeper: 5
  brokers: 4
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 400
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 3000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: true
    feature.alterPartition: false
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - { count: 2, rate: 20, maxOpen: 100, config: { acks: all, max.in.flight.requests.per.connection: 5, linger.ms: 5 } }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
faults:
  - { partition: b1, at: 0ms, for: 713ms, peers: "p1, p2, c1, c2" }
  - { latency: zk4, at: 300ms, for: 15076550us, by: 2ms }
  - { latency: zk2, at: 300ms, for: 15076550us, by: 2ms }
  - { latency: b1, at: 300ms, for: 15076550us, peers: "zk1, zk2, zk3, zk4, zk5", direction: in, by: 200ms }
  - { slow-disk: b2, at: 325ms, for: 2772ms, by: 10ms }
  - { fast-restart: b2, at: 907ms, for: 392ms }
  - { fast-restart: b2, at: 1353123us, for: 349ms }
  - { delay-messages: b4, at: 1732ms, for: 550ms, type: AlterPartition.request, rate: 20%, times: 9, by: 4428ms }
  - { kill: zk1, at: 2746155us, for: 125ms }
  - { kill: zk2, at: 2746155us, for: 125ms }
  - { kill: zk3, at: 2746155us, for: 125ms }
  - { kill: zk4, at: 2746155us, for: 125ms }
  - { kill: zk5, at: 2746155us, for: 125ms }
  - { reset: b4, at: 2965ms }
  - { kill: zk1, at: 3083396us, for: 495ms }
  - { kill: zk1, at: 4780561us, for: 461ms }
  - { kill: zk2, at: 4780561us, for: 461ms }
  - { kill: zk3, at: 4780561us, for: 461ms }
  - { kill: zk4, at: 4780561us, for: 461ms }
  - { kill: zk5, at: 4780561us, for: 461ms }
  - { stop: b4, at: 4912ms, for: 1029ms }
  - { fast-restart: b4, at: 4921ms, for: 257ms }
  - { session-expiry: b1, at: 4982ms, for: 1990548us }
  - { latency: "b4, b3, b1", at: 5665ms, for: 587ms, peers: "p1, p2, c1, c2", by: 2s }
  - { kill: b4, at: 6048ms, for: 2202ms }
  - { slow-disk: b2, at: 6834ms, for: 617ms, by: 10ms }
  - { latency: b4, at: 6970594us, for: 3875ms, peers: "b1, b2, b3, b4", direction: in, by: 20ms, jitter: 20ms }
  - { kill: zk1, at: 6981964us, for: 139ms }
  - { kill: zk2, at: 6981964us, for: 139ms }
  - { kill: zk3, at: 6981964us, for: 139ms }
  - { kill: zk4, at: 6981964us, for: 139ms }
  - { kill: zk5, at: 6981964us, for: 139ms }
  - { kill: zk5, at: 7333321us, for: 662ms }
  - { kill: b3, at: 7761361us, for: 1187ms }
  - { fast-restart: b1, at: 7845598us, for: 231ms }
  - { session-expiry: b2, at: 8096391us, for: 2677881us }
  - { kill: zk3, at: 8984356us, for: 1696ms }
  - { reset: b3, at: 9434ms, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { partition: b1, at: 10769539us, for: 875ms, peers: "p1, p2, c1, c2", direction: in }
  - { clog: b4, at: 10782ms, for: 1787ms, peers: "p1, p2, c1, c2" }
  - { partition: b1, at: 10876458us, for: 561ms, peers: "zk1, zk2, zk3, zk4, zk5", direction: in }
  - { delay-messages: b4, at: 10927547us, for: 443ms, type: AlterPartition.response, rate: 20%, times: 1, by: 4775ms }
  - { kill: b1, at: 11364348us, for: 1497ms }
  - { partition: b3, at: 11432664us, for: 642ms, peers: "p1, p2, c1, c2", direction: out }
  - { session-expiry: b1, at: 11706ms, for: 2222ms }
  - { partition: zk2, at: 12557ms, for: 513ms, peers: "zk1, zk3", direction: in }
  - { partition: zk5, at: 12557ms, for: 513ms, peers: "zk3, zk4", direction: in }
  - { partition: zk1, at: 12557ms, for: 513ms, peers: "zk2, zk4", direction: in }
  - { partition: zk3, at: 12557ms, for: 513ms, peers: "zk2, zk5", direction: in }
  - { partition: zk4, at: 12557ms, for: 513ms, peers: "zk1, zk5", direction: in }
  - { latency: b3, at: 12970529us, for: 2687ms, peers: "p1, p2, c1, c2", direction: out, by: 500ms }
  - { partition: b4, at: 14948006us, for: 1333ms, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { partition: b2, at: 15025983us, for: 228ms, peers: "p1, p2, c1, c2" }
  - { stop: b2, at: 15698ms, for: 9801ms }
  - { latency: zk3, at: 16376550us, for: 3286742us, direction: in, by: 10ms }
  - { latency: b4, at: 16376550us, for: 3286742us, peers: "zk1, zk2, zk3, zk4, zk5", direction: out, by: 2ms }
  - { latency: zk5, at: 16376550us, for: 3286742us, peers: "zk1, zk2, zk3, zk4, zk5", direction: out, by: 10ms }
  - { kill: b4, at: 16490352us, for: 507ms }
  - { kill: b3, at: 16541619us, for: 415ms }
  - { partition: b3, at: 16640810us, for: 1003ms, direction: out }
  - { session-expiry: b2, at: 16710876us, for: 1671156us }
  - { clock-drift: b3, at: 16860ms, for: 560ms, ppm: 200 }
  - { latency: b4, at: 18509326us, for: 2090ms, peers: "zk1, zk2, zk3, zk4, zk5", by: 20ms }
  - { kill: b1, at: 18529639us, for: 500ms }
  - { partition: zk5, at: 18931326us, for: 2086ms, peers: "p1, p2, c1, c2", direction: in }
  - { fast-restart: b1, at: 18952ms, for: 221ms }
  - { fast-restart: b2, at: 18952ms, for: 221ms }
  - { kill: zk5, at: 19201833us, for: 73ms }
  - { latency: zk3, at: 19663292us, for: 2896317us, direction: out, by: 50ms }
  - { latency: b4, at: 19663292us, for: 2896317us, peers: "b1, b2, b3, b4", by: 2ms }
  - { latency: zk1, at: 19663292us, for: 2896317us, peers: "zk1, zk2, zk3, zk4, zk5", by: 10ms }
  - { partition: b3, at: 19794ms, for: 958ms, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { reset: b1, at: 21262ms, peers: "b1, b2, b3, b4" }
  - { kill: b3, at: 21637044us, for: 640ms }
admin:
  - { at: 21610ms, reassign: payments-0, to: [ 3 ] }
  - { at: 10357ms, reassign: orders-1, to: [ 1, 2, 3 ] }
checkRecovery: true
