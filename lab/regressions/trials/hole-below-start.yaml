name: hole-below-start
description: A follower has a hole below the log start offset.
timeouts: fast
kafka: "4.4"
duration: 30s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 5
  config:
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 10000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 3
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.1
producers:
  - { count: 2, rate: 5, config: { acks: all, max.in.flight.requests.per.connection: 5 } }
consumers:
  - { reassignEvery: 1h, config: { isolation.level: read_committed, metadata.max.age.ms: 20000 } }
  - group: billing
    assignor: roundrobin
    commit: before
    processing: 1ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
  - count: 2
    group: billing
    commit: before
    processing: 1ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      group.protocol: consumer
faults:
  - { partition: b3, at: 34799us, for: 401ms, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: in }
  - { fast-restart: b2, at: 700058us, for: 163ms }
  - { partition: b1, at: 867636us, for: 659ms, peers: "b1, b2, b3" }
  - { latency: ctl1, at: 1s, for: 629713us, by: 50ms }
  - { latency: ctl3, at: 1s, for: 629713us, direction: out, by: 10ms }
  - { kill: ctl1, at: 1340019us, for: 728ms }
  - { kill: ctl2, at: 1340019us, for: 728ms }
  - { kill: ctl3, at: 1340019us, for: 728ms }
  - { kill: ctl4, at: 1340019us, for: 728ms }
  - { kill: ctl5, at: 1340019us, for: 728ms }
  - { latency: ctl4, at: 1629713us, for: 3623701us, direction: in, by: 2ms }
  - { latency: ctl5, at: 1629713us, for: 3623701us, peers: "b1, b2, b3", direction: out, by: 200ms }
  - { fast-restart: b3, at: 1651659us, for: 25ms }
  - { pause: ctl4, at: 2073396us, for: 335ms }
  - { reset: "b3, b1, b2", at: 3098ms }
  - { kill: t1, at: 3553ms, for: 540ms }
  - { power-off: b3, at: 3607408us, for: 1160ms }
  - { power-off: b1, at: 3621408us, for: 1213ms }
  - { power-off: b1, at: 3683213us, for: 543ms }
  - { clog: b2, at: 3945560us, for: 1654ms, peers: "ctl1, ctl2, ctl3, ctl4, ctl5" }
  - { session-expiry: b1, at: 4436ms, for: 4837226us }
  - { fast-restart: b3, at: 4803349us, for: 302ms }
  - { power-off: ctl3, at: 4902379us, for: 254ms }
  - { latency: ctl1, at: 5253414us, for: 4622551us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: in, by: 2ms }
  - { latency: ctl4, at: 5253414us, for: 4622551us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: in, by: 10ms }
  - { power-off: b1, at: 5613713us, for: 594ms }
  - { kill: ctl1, at: 5819319us, for: 463ms }
  - { kill: ctl2, at: 5819319us, for: 463ms }
  - { kill: ctl3, at: 5819319us, for: 463ms }
  - { kill: ctl4, at: 5819319us, for: 463ms }
  - { kill: ctl5, at: 5819319us, for: 463ms }
  - { power-off: b2, at: 6268120us, for: 989ms }
  - { pause: ctl3, at: 6847120us, for: 233ms }
  - { pause: ctl2, at: 7722272us, for: 127ms }
  - { latency: b3, at: 8778ms, for: 2210ms, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: in, by: 2s, jitter: 2s }
  - { delay-messages: ctl4, at: 9175ms, for: 3216ms, type: OffsetForLeaderEpoch.response, rate: 5%, times: 17, by: 4210ms }
  - { kill: ctl1, at: 9750209us, for: 587ms }
  - { kill: ctl2, at: 9750209us, for: 587ms }
  - { kill: ctl3, at: 9750209us, for: 587ms }
  - { kill: ctl4, at: 9750209us, for: 587ms }
  - { kill: ctl5, at: 9750209us, for: 587ms }
  - { latency: b1, at: 9875965us, for: 2053183us, by: 10ms }
  - { latency: ctl1, at: 9875965us, for: 2053183us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: out, by: 200ms }
  - { kill: p1, at: 10009ms, for: 516ms }
  - { session-expiry: ctl3, at: 10619827us }
  - { session-expiry: b1, at: 10673771us, for: 4376010us }
  - { fast-restart: b1, at: 10687483us, for: 157ms }
  - { pause: b1, at: 10902001us, for: 425ms }
  - { kill: ctl4, at: 11499291us, for: 1613ms }
  - { latency: ctl2, at: 11929148us, for: 6708946us, peers: "b1, b2, b3", by: 10ms }
  - { latency: ctl1, at: 11929148us, for: 6708946us, peers: "b1, b2, b3", by: 10ms }
  - { partition: ctl3, at: 13441318us, for: 635ms, peers: "b1, b2, b3" }
  - { latency: b1, at: 15811042us, for: 138ms, by: 20ms, jitter: 20ms }
  - { latency: b1, at: 15939478us, for: 171ms, peers: "b1, b2, b3", by: 500ms, jitter: 500ms }
  - { partition: ctl5, at: 15987ms, for: 664ms, peers: "p1, p2, t1, t2, t3, c1, c2, c3, c4" }
  - { session-expiry: b1, at: 16036223us, for: 1451305us }
  - { partition: b1, at: 16229191us, for: 236ms, peers: "p1, p2, t1, t2, t3, c1, c2, c3, c4" }
  - { pause: b2, at: 17037708us, for: 512ms }
  - { pause: ctl4, at: 17566ms, for: 597ms }
  - { power-off: ctl3, at: 18169443us, for: 743ms }
  - { pause: ctl2, at: 18595036us, for: 397ms }
  - { latency: b3, at: 18638094us, for: 10605907us, by: 50ms }
  - { latency: ctl5, at: 18638094us, for: 10605907us, direction: in, by: 50ms }
  - { power-off: ctl1, at: 19019869us, for: 9ms }
  - { power-off: ctl2, at: 19019869us, for: 9ms }
  - { power-off: ctl3, at: 19019869us, for: 9ms }
  - { power-off: ctl4, at: 19019869us, for: 9ms }
  - { power-off: ctl5, at: 19019869us, for: 9ms }
  - { power-off: b2, at: 19045826us, for: 179ms }
  - { fast-restart: b2, at: 19242050us, for: 205ms }
  - { power-off: b2, at: 19540339us, for: 296ms }
  - { partition: b1, at: 20053763us, for: 673947us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5" }
  - { partition: b2, at: 20053763us, for: 142693us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5" }
  - { power-off: ctl4, at: 20061773us, for: 734ms }
  - { stop: b3, at: 20386873us, for: 988ms }
  - { reset: b1, at: 20726710us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5" }
  - { fast-restart: b1, at: 21010775us, for: 42ms }
  - { kill: ctl2, at: 21989424us, for: 1276ms }
  - { clock-drift: b2, at: 22227ms, for: 286ms, ppm: 200 }
  - { session-expiry: b2, at: 23610ms, for: 1812ms }
  - { fast-restart: b2, at: 24224467us, for: 316ms }
  - { power-off: ctl1, at: 24225336us, for: 393ms }
  - { power-off: ctl2, at: 24225336us, for: 393ms }
  - { power-off: ctl3, at: 24225336us, for: 393ms }
  - { power-off: ctl4, at: 24225336us, for: 393ms }
  - { power-off: ctl5, at: 24225336us, for: 393ms }
  - { pause: b2, at: 24614213us, for: 58ms }
  - { power-off: ctl1, at: 25456706us, for: 533ms }
  - { power-off: ctl2, at: 25456706us, for: 533ms }
  - { power-off: ctl3, at: 25456706us, for: 533ms }
  - { power-off: ctl4, at: 25456706us, for: 533ms }
  - { power-off: ctl5, at: 25456706us, for: 533ms }
  - { reset: b2, at: 26177754us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5" }
  - { kill: b2, at: 26284635us, for: 1959ms }
  - { power-off: ctl4, at: 26623735us, for: 505ms }
  - { partition: b2, at: 27717ms, for: 568ms, peers: "ctl1, ctl2, ctl3, ctl4, ctl5", direction: in }
  - { loss: ctl2, at: 28252ms, for: 2129ms, peers: "b1, b2, b3", rate: 43.1% }
  - { fast-restart: t2, at: 28669ms, for: 211ms }
  - { partition: b3, at: 29206908us, for: 1105586us, peers: "ctl1, ctl2, ctl3, ctl4, ctl5" }
  - { kill: ctl2, at: 29209763us, for: 519ms }
  - { latency: b1, at: 29244001us, for: 755999us, by: 2ms }
  - { latency: b2, at: 29244001us, for: 755999us, peers: "b1, b2, b3", by: 200ms }
  - { pause: ctl5, at: 29738805us, for: 144ms }
  - { stop: b1, at: 29799699us, for: 1479ms }
  - { kill: b1, at: 29999968us, for: 729ms }
admin:
  - { at: 2417ms, remove-voter: ctl1 }
  - { at: 5944ms, add-voter: ctl1 }
  - { at: 6845ms, remove-voter: ctl3 }
  - { at: 8106ms, add-voter: ctl3 }
  - { at: 10879ms, remove-voter: ctl3 }
  - { at: 16232ms, add-voter: ctl3 }
transfers:
  count: 3
  topic: payments
  accounts: 3
  rate: 20
  aborts: 40
  config:
    transaction.timeout.ms: 60000
checkRecovery: true
