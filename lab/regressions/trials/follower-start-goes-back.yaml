name: follower-start-goes-back
description: A follower's log start goes back, and it misses a divergence.
timeouts: fast
duration: 20s
converge: 1m
cluster:
  config:
    kraft.version: 1
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
    feature.truncationOnFetch: true
    feature.alterPartition: true
    feature.hwGatedByMinIsr: false
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 3, keys: 0, maxOpen: 100, config: { acks: "1", max.in.flight.requests.per.connection: 5, linger.ms: 5 } }
consumers:
  - count: 2
    reassignEvery: 3s
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
  - count: 2
    group: billing
    assignor: cooperative-sticky
    commit: after
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
faults:
  - { session-expiry: b1, at: 80604us, for: 1585ms }
  - { partition: b1, at: 657883us, for: 1265ms, peers: "zk1, zk2, zk3", direction: out }
  - { partition: s1, at: 988181us, for: 936ms, peers: "zk1, zk2, zk3" }
  - { slow-disk: b1, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b2, at: 1s, for: 1m, by: 300ms }
  - { slow-disk: b3, at: 1s, for: 1m, by: 300ms }
  - { latency: b1, at: 1s, for: 3417901us, peers: "b1, b2, b3", direction: out, by: 50ms }
  - { latency: zk2, at: 1s, for: 3417901us, by: 50ms }
  - { clog: b2, at: 1593792us, for: 685ms, peers: "zk1, zk2, zk3", direction: out }
  - { session-expiry: b3, at: 1653179us, for: 1530059us }
  - { partition: b2, at: 2s, for: 3s, peers: "zk1, zk2, zk3, b1, b2, b3" }
  - { pause: b1, at: 3047178us, for: 2065ms }
  - { clog: b2, at: 3184470us, for: 1892ms, peers: "zk1, zk2, zk3", direction: in }
  - { partition: b3, at: 3541876us, for: 492ms, peers: "b1, b2, b3", direction: in }
  - { partition: b3, at: 4s, for: 3s, peers: "zk1, zk2, zk3, b1, b2, b3" }
  - { partition: b2, at: 4199493us, for: 1286ms, direction: in }
  - { latency: zk2, at: 4417901us, for: 85634us, peers: "b1, b2, b3", direction: out, by: 200ms }
  - { latency: b1, at: 4417901us, for: 85634us, by: 10ms }
  - { latency: b2, at: 4503535us, for: 13213636us, direction: out, by: 200ms }
  - { latency: zk2, at: 4503535us, for: 13213636us, direction: out, by: 10ms }
  - { session-expiry: b1, at: 5604825us, for: 1113ms }
  - { kill: zk1, at: 6967865us, for: 696ms }
  - { kill: zk2, at: 6967865us, for: 696ms }
  - { kill: zk3, at: 6967865us, for: 696ms }
  - { reset: b1, at: 6972398us, peers: "zk1, zk2, zk3" }
  - { partition: zk2, at: 7886368us, for: 428ms, direction: in }
  - { kill: zk3, at: 7913848us, for: 51ms }
  - { pause: b1, at: 8006517us, for: 731ms }
  - { kill: zk1, at: 8270206us, for: 549ms }
  - { reset: b3, at: 9360ms }
  - { kill: zk2, at: 9428020us, for: 234ms }
  - { pause: b1, at: 9541129us, for: 679ms }
  - { session-expiry: b1, at: 9676232us, for: 1506868us }
  - { partition: b1, at: 10423413us, for: 596ms, peers: "b1, b2, b3" }
  - { partition: b1, at: 10497372us, for: 694ms, peers: "p1, p2, p3, s1, s2, c1, c2, c3, c4" }
  - { clog: b1, at: 11182006us, for: 3419ms, peers: "b1, b2, b3", direction: out }
  - { session-expiry: b3, at: 11209452us, for: 1236ms }
  - { kill: b3, at: 11466ms, for: 801ms }
  - { pause: b3, at: 12103664us, for: 1477ms }
  - { kill: zk1, at: 12784847us, for: 376ms }
  - { kill: zk2, at: 12784847us, for: 376ms }
  - { kill: zk3, at: 12784847us, for: 376ms }
  - { session-expiry: b2, at: 12971376us, for: 4212175us }
  - { pause: b1, at: 13231362us, for: 1109ms }
  - { kill: zk3, at: 13382617us, for: 707ms }
  - { partition: "zk2, b3", at: 13422ms, for: 741ms, peers: "zk1, zk3, b2" }
  - { kill: zk1, at: 14617301us, for: 527ms }
  - { kill: zk2, at: 15201526us, for: 412ms }
  - { pause: s1, at: 15225ms, for: 923ms }
  - { clog: b1, at: 15326068us, for: 683ms, peers: "zk1, zk2, zk3" }
  - { kill: zk1, at: 15653320us, for: 343ms }
  - { clog: b3, at: 16091ms, for: 957ms, peers: "p1, p2, p3, s1, s2, c1, c2, c3, c4" }
  - { kill: b3, at: 16168035us, for: 634ms }
  - { latency: zk2, at: 17717171us, for: 45796us, peers: "b1, b2, b3", direction: in, by: 10ms }
  - { latency: b3, at: 17717171us, for: 45796us, peers: "zk1, zk2, zk3", direction: out, by: 50ms }
  - { latency: b2, at: 17762967us, for: 2237033us, direction: out, by: 50ms }
  - { latency: b3, at: 17762967us, for: 2237033us, peers: "zk1, zk2, zk3", direction: in, by: 200ms }
  - { kill: zk1, at: 17810980us, for: 42ms }
  - { kill: zk2, at: 17810980us, for: 42ms }
  - { kill: zk3, at: 17810980us, for: 42ms }
  - { kill: zk3, at: 18059452us, for: 223ms }
  - { partition: zk1, at: 18061735us, for: 247ms, peers: "zk1, zk2, zk3" }
  - { partition: zk3, at: 18084697us, for: 302ms, direction: out }
  - { clog: b2, at: 18450529us, for: 992ms }
  - { kill: zk3, at: 19664166us, for: 559ms }
admin:
  - { at: 3s, delete-records: orders-0 }
  - { at: 6s, delete-records: orders-0 }
  - { at: 8291ms, configure: orders, set: { min.insync.replicas: 1 } }
  - { at: 11137ms, delete-topic: orders }
  - { at: 14139ms, create-topic: orders, partitions: 2, replicationFactor: 3, config: { min.insync.replicas: 2, unclean.leader.election.enable: true } }
  - { at: 10504ms, reassign: orders-1, to: [ 3, 1, 2 ] }
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  config:
    processing.guarantee: exactly_once_v2
    producer.batch.size: 500
checkRecovery: true
