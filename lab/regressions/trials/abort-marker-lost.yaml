name: abort-marker-lost
description: An unclean election loses an abort marker, and the next marker commits that half of a transfer whose producer never learned the outcome.
timeouts: fast
scaleTcp: true
kafka: "4.0"
duration: 16s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    controller.quorum.election.timeout.ms: 125
    controller.quorum.election.backoff.max.ms: 500
    controller.quorum.request.timeout.ms: 250
    metadata.max.idle.interval.ms: 1000
    initial.broker.registration.timeout.ms: 4500
    unclean.leader.election.interval.ms: 700
    controller.socket.timeout.ms: 6000
    request.timeout.ms: 6000
    auto.create.topics.enable: false
    min.insync.replicas: 2
    replica.lag.time.max.ms: 2000
    log.roll.ms: 500
    log.retention.check.interval.ms: 800
    log.initial.task.delay.ms: 200
    log.flush.offset.checkpoint.interval.ms: 500
    log.cleaner.backoff.ms: 800
    offsets.topic.num.partitions: 1
    offsets.topic.segment.bytes: 4000
    transaction.state.log.num.partitions: 1
    transaction.state.log.segment.bytes: 2000
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    transactional.id.expiration.ms: 1500
    transaction.remove.expired.transaction.cleanup.interval.ms: 500
    feature.fetchesOneMetadataBatch: false
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
producers:
  - rate: 10
    maxOpen: 100
consumers:
  - count: 2
    group: billing
    config:
      isolation.level: read_committed
      group.protocol: consumer
faults:
  - { loss: "ctl1, b1, b2, b3, p1, t1, c1, c2", at: 1s, for: 14s, rate: 3% }
  - {
      delay-messages: "ctl1, b1, b2, b3, p1, t1, c1, c2",
      at: 1s,
      for: 14s,
      type: OffsetCommit.response,
      rate: 10%,
      by: 563ms
    }
  - {
      delay-messages: "ctl1, b1, b2, b3, p1, t1, c1, c2",
      at: 1s,
      for: 14s,
      type: Produce.request,
      rate: 10%,
      by: 313ms
    }
  - {
      delay-messages: "ctl1, b1, b2, b3, p1, t1, c1, c2",
      at: 1s,
      for: 14s,
      type: Heartbeat.response,
      rate: 50%,
      by: 1166ms
    }
  - { pause: b3, at: 1s, for: 2ms }
  - { pause: t1, at: 1186ms, for: 1ms }
  - { delay-messages: b3, at: 1237ms, for: 3ms, type: OffsetFetch.response, by: 443ms }
  - { pause: t1, at: 1315ms, for: 3060ms }
  - { partition: c1, at: 1769ms, for: 4.4s, peers: ctl1 }
  - { partition: b1, at: 1797ms, for: 307ms, peers: "ctl1, b1, b2, b3", direction: in }
  - { pause: b2, at: 3089ms, for: 8ms }
  - { kill: c1, at: 4409ms, for: 1ms }
  - { pause: c2, at: 4493ms, for: 144ms }
  - { pause: b3, at: 4982ms, for: 71ms }
  - { pause: c2, at: 5192ms, for: 279ms }
  - { kill: b3, at: 5874ms, for: 1545ms }
  - { pause: c2, at: 6065ms, for: 531ms }
  - { kill: b1, at: 7189ms, for: 1632ms }
  - { partition: b1, at: 8511ms, for: 100ms, peers: b3 }
  - { pause: p1, at: 8886ms, for: 2ms }
  - { kill: c2, at: 9550ms, for: 25ms }
  - { partition: p1, at: 9686ms, for: 22ms, peers: b2 }
  - { kill: b3, at: 9843ms, for: 1230ms }
  - { kill: c1, at: 9874ms, for: 16ms }
  - { pause: t1, at: 10001ms, for: 1390ms }
  - { kill: c1, at: 10030ms, for: 16ms }
  - { pause: p1, at: 10212ms, for: 961ms }
  - { partition: p1, at: 11313ms, for: 1ms, direction: out }
  - { pause: b3, at: 11342ms, for: 1473ms }
  - { pause: b2, at: 11436ms, for: 377ms }
  - { pause: c1, at: 11467ms, for: 1912ms }
  - { pause: c2, at: 12586ms, for: 29ms }
  - { kill: b2, at: 12726ms, for: 2472ms }
  - { pause: c2, at: 13062ms, for: 280ms }
  - { pause: b2, at: 13621ms, for: 30ms }
  - { pause: p1, at: 14852ms, for: 1ms }
  - { kill: b1, at: 15s, for: 10ms }
  - { kill: b2, at: 15s, for: 10ms }
  - { kill: b3, at: 15s, for: 10ms }
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 1500
