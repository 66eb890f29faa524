name: deleted-by-partial-replica
description: A replica that never copied the first offset deletes its records, and then a leader with that offset returns.
timeouts: fast
kafka: "4.4"
duration: 30s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 1
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 4000
    log.retention.ms: 3000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
    replicationFactor: 2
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
  - rate: 5
    maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 0
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  config:
    processing.guarantee: exactly_once_v2
    producer.batch.size: 500
consumers:
  - reassignEvery: 1h
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
  - count: 2
    group: billing
    commit: before
    processing: 1ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      group.protocol: consumer
faults:
  - { pause: b3, at: 39543us, for: 1044ms }
  - { partition: b1, at: 209587us, for: 669ms, peers: "p1, s1, s2, c1, c2, c3" }
  - { latency: b3, at: 1s, for: 6866768us, by: 10ms }
  - { pause: b2, at: 1118868us, for: 1394ms }
  - { kill: b3, at: 2s, for: 6s }
  - { kill: ctl1, at: 2s, for: 500ms }
  - { fast-restart: b3, at: 2015727us, for: 386ms }
  - { reset: "b1, b2, b3", at: 2500001us, peers: "ctl1, b1, b2, b3" }
  - { pause: ctl1, at: 2588457us, for: 259ms }
  - { reset: b2, at: 3530707us }
  - { reset: b1, at: 4185550us, peers: "b1, b2, b3" }
  - { partition: b2, at: 4286723us, for: 745ms }
  - { session-expiry: b1, at: 4939424us, for: 1308034us }
  - { partition: b2, at: 6278976us, for: 611ms, peers: "b1, b2, b3" }
  - { partition: b1, at: 7067016us, for: 206ms }
  - { power-off: ctl1, at: 7073559us, for: 676ms }
  - { reset: "b1, b2, b3", at: 7749560us, peers: "ctl1, b1, b2, b3" }
  - { latency: ctl1, at: 7866768us, for: 14818648us, by: 2ms }
  - { partition: b1, at: 8773899us, for: 619593us, peers: ctl1 }
  - { fast-restart: ctl1, at: 8776105us, for: 387ms }
  - { power-off: b3, at: 8938122us, for: 513ms }
  - { reset: "b1, b2, b3", at: 9163106us, peers: "ctl1, b1, b2, b3" }
  - { latency: ctl1, at: 9217ms, for: 238ms, direction: in, by: 100ms }
  - { stop: b3, at: 9252826us, for: 1564ms }
  - { pause: ctl1, at: 9256973us, for: 603ms }
  - { reset: b1, at: 9392492us, peers: ctl1 }
  - { power-off: b1, at: 9868273us, for: 504ms }
  - { partition: b1, at: 10443302us, for: 597ms, peers: "b1, b2, b3" }
  - { clog: b3, at: 10824215us, for: 3862ms, peers: ctl1 }
  - { pause: ctl1, at: 11021163us, for: 1868ms }
  - { session-expiry: b2, at: 11059157us, for: 1858ms }
  - { partition: b2, at: 11396071us, for: 1810ms, direction: in }
  - { power-off: ctl1, at: 12958941us, for: 614ms }
  - { partition: b1, at: 12962739us, for: 676ms }
  - { fast-restart: b1, at: 13351957us, for: 29ms }
  - { reset: "b1, b2, b3", at: 13572942us, peers: "ctl1, b1, b2, b3" }
  - { session-expiry: ctl1, at: 13825ms, for: 2074ms }
  - { session-expiry: b1, at: 14272030us, for: 1470ms }
  - { pause: b2, at: 14272120us, for: 100ms }
  - { fast-restart: b2, at: 14274369us, for: 336ms }
  - { power-off: b2, at: 14279847us, for: 715ms }
  - { partition: b3, at: 15011092us, for: 1949ms }
  - { power-off: b2, at: 15764088us, for: 1730ms }
  - { power-off: b1, at: 16054660us, for: 557ms }
  - { partition: ctl1, at: 16199028us, for: 500ms, peers: "b1, b2, b3" }
  - { power-off: b2, at: 17848441us, for: 738ms }
  - { session-expiry: b1, at: 18205649us, for: 1579793us }
  - { partition: b1, at: 18597942us, for: 1104982us, peers: ctl1 }
  - { stop: b3, at: 19273750us, for: 1258ms }
  - { reset: b1, at: 19701924us, peers: ctl1 }
  - { partition: b3, at: 19790121us, for: 778ms, peers: ctl1, direction: out }
  - { power-off: b1, at: 19986414us, for: 96ms }
  - { power-off: ctl1, at: 20399723us, for: 200ms }
  - { fast-restart: b3, at: 20559933us, for: 10ms }
  - { session-expiry: ctl1, at: 20677390us }
  - { partition: b1, at: 22128495us, for: 4032ms, peers: "b1, b2, b3", direction: in }
  - { power-off: c3, at: 22154ms, for: 370ms }
  - { fast-restart: b1, at: 22460776us, for: 148ms }
  - { session-expiry: b1, at: 22482692us, for: 1517032us }
  - { latency: b3, at: 22685416us, for: 3965101us, by: 2ms }
  - { reset: b1, at: 23097ms, peers: ctl1 }
  - { partition: b1, at: 24002469us, for: 718ms, peers: ctl1 }
  - { partition: ctl1, at: 24624806us, for: 1873ms, direction: out }
  - { pause: s1, at: 24943ms, for: 429ms }
  - { clog: ctl1, at: 24947ms, for: 647ms, peers: "p1, s1, s2, c1, c2, c3", direction: out }
  - { latency: b3, at: 26650517us, for: 59756us, direction: in, by: 10ms }
  - { latency: b1, at: 26710273us, for: 3289727us, peers: "b1, b2, b3", direction: in, by: 10ms }
  - { partition: b1, at: 26770163us, for: 626ms }
  - { session-expiry: b3, at: 27021640us, for: 865ms }
  - { partition: b2, at: 27075401us, for: 1769ms, peers: "p1, s1, s2, c1, c2, c3" }
  - { partition: b2, at: 27624724us, for: 1043808us, peers: ctl1 }
  - { session-expiry: b1, at: 27929407us, for: 1477ms }
  - { power-off: b2, at: 28050006us, for: 108ms }
  - { stop: b1, at: 28069720us, for: 966ms }
  - { reset: b2, at: 28667532us, peers: ctl1 }
  - { stop: b1, at: 28983ms, for: 884ms }
  - { partition: ctl1, at: 29372628us, for: 1564ms, peers: "b1, b2, b3" }
  - { clog: b3, at: 29626099us, for: 1285ms, peers: "p1, s1, s2, c1, c2, c3" }
  - { power-off: b1, at: 29786886us, for: 1173ms }
