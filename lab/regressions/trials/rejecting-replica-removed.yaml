name: rejecting-replica-removed
description: The replica that rejected a consumer's position is removed.
kafka: "4.4"
converge: 6m
cluster:
  zookeeper: 0
  controllers: 5
  brokers: 5
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: false
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 4000
    log.retention.ms: 10000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - count: 3
    maxOpen: 100
    rate: 5
    keys: 0
    config:
      acks: all
      max.in.flight.requests.per.connection: 1
      linger.ms: 0
consumers:
  - count: 2
    reassignEvery: 1h
    config:
      isolation.level: read_uncommitted
      metadata.max.age.ms: 20000
faults:
  - { latency: b4, at: 1s, for: 2207032us, direction: in, by: 2ms }
  - { latency: ctl2, at: 1s, for: 2207032us, direction: in, by: 10ms }
  - { latency: b1, at: 1s, for: 2207032us, direction: out, by: 50ms }
  - { kill: b1, at: 2s, for: 6s }
  - { kill: ctl4, at: 2s, for: 500ms }
  - { reset: "b1, b2, b3, b4, b5", at: 2508227us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5, b1, b2, b3, b4, b5" }
  - { partition: ctl5, at: 2517109us, for: 1464ms, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: in }
  - { partition: ctl1, at: 2547171us, for: 2355ms, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: out }
  - { latency: ctl3, at: 3207032us, for: 6508498us, direction: out, by: 200ms }
  - { latency: ctl5, at: 3207032us, for: 6508498us, by: 200ms }
  - { latency: b1, at: 3207032us, for: 6508498us, by: 200ms }
  - { reset: "b1, b2, b3, b4, b5", at: 5532026us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5, b1, b2, b3, b4, b5" }
  - { clog: b1, at: 8033317us, for: 5733ms, direction: in }
  - { session-expiry: b5, at: 8968ms, for: 6441ms }
  - { latency: b1, at: 9715530us, for: 83080us, direction: out, by: 2ms }
  - { latency: b3, at: 9715530us, for: 83080us, direction: out, by: 10ms }
  - { latency: ctl4, at: 9715530us, for: 83080us, peers: "b1, b2, b3, b4, b5", by: 2ms }
  - { latency: ctl3, at: 9798610us, for: 4236610us, peers: "b1, b2, b3, b4, b5", by: 2ms }
  - { latency: ctl5, at: 9798610us, for: 4236610us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", by: 10ms }
  - { latency: b5, at: 9798610us, for: 4236610us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: out, by: 10ms }
  - { latency: ctl2, at: 14035220us, for: 1782759us, by: 2ms }
  - { latency: ctl3, at: 14035220us, for: 1782759us, peers: "b1, b2, b3, b4, b5", by: 10ms }
  - { latency: b2, at: 14035220us, for: 1782759us, peers: "b1, b2, b3, b4, b5", direction: out, by: 50ms }
  - { reset: b2, at: 14564965us, peers: "p1, p2, p3, c1, c2" }
  - { fast-restart: b2, at: 14586844us, for: 138ms }
  - { latency: b1, at: 15817979us, for: 44182021us, direction: in, by: 10ms }
  - { latency: b5, at: 15817979us, for: 44182021us, direction: out, by: 200ms }
  - { latency: ctl3, at: 15817979us, for: 44182021us, direction: in, by: 50ms }
  - { reset: ctl2, at: 15913141us, peers: "p1, p2, p3, c1, c2" }
  - { partition: b4, at: 16044530us, for: 8579ms, direction: out }
  - { partition: ctl2, at: 16068036us, for: 44ms, direction: out }
  - { reset: b3, at: 23560683us, peers: "b1, b2, b3, b4, b5" }
  - { partition: b3, at: 23603480us, for: 276ms, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: in }
  - { session-expiry: b5, at: 23653495us, for: 8906362us }
  - { fast-restart: b3, at: 24687624us, for: 461ms }
  - { partition: b3, at: 25168157us, for: 2610ms, peers: "p1, p2, p3, c1, c2" }
  - { partition: b4, at: 32580713us, for: 5948ms, peers: "b1, b2, b3, b4, b5", direction: out }
  - { session-expiry: b1, at: 32596460us, for: 5487ms }
  - { slow-disk: b4, at: 34215ms, for: 877ms, by: 1s }
  - { fast-restart: b1, at: 38769783us, for: 109ms }
  - { clog: b1, at: 38963983us, for: 132ms, direction: in }
  - { stop: b4, at: 42778ms, for: 5316ms }
  - { partition: b2, at: 43643560us, for: 6939ms, direction: out }
  - { delay-messages: "b1, b2", at: 44020ms, for: 6331ms, type: FetchMetadata.response, rate: 5%, times: 10, by: 303ms }
  - { clock-drift: b1, at: 45046ms, for: 6294ms, ppm: -50000 }
  - { session-expiry: b1, at: 48097811us, for: 1337803us }
  - { partition: b4, at: 48126302us, for: 478ms }
  - { fast-restart: ctl2, at: 49439106us, for: 171ms }
  - { fast-restart: b1, at: 49554057us, for: 16ms }
  - { reset: "b1, b2, b3, b4, b5", at: 49619122us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5, b1, b2, b3, b4, b5" }
  - { partition: ctl2, at: 49630114us, for: 2690ms, peers: "p1, p2, p3, c1, c2" }
  - { partition: ctl5, at: 49637233us, for: 12839ms, peers: "p1, p2, p3, c1, c2", direction: out }
  - { clog: ctl5, at: 49740571us, for: 170ms, peers: "b1, b2, b3, b4, b5" }
  - { partition: b2, at: 50882014us, for: 11893ms, peers: "ctl1, ctl2, ctl3, ctl4, ctl5" }
  - { partition: b2, at: 54604ms, for: 10327ms, peers: "b1, b2, b3, b4, b5", direction: in }
  - { session-expiry: b2, at: 57248184us, for: 9472ms }
admin:
  - { at: 32119ms, reassign: payments-0, to: [ 4, 3, 1 ] }
  - { at: 35115ms, reassign: orders-2, to: [ 1, 2, 4 ] }
  - { at: 2416ms, remove-voter: ctl4 }
  - { at: 4077ms, add-voter: ctl4 }
  - { at: 6222ms, remove-voter: ctl5 }
  - { at: 7590ms, add-voter: ctl5 }
  - { at: 8864ms, remove-voter: ctl5 }
  - { at: 13013ms, add-voter: ctl5 }
checkRecovery: true
