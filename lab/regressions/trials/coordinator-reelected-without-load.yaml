name: coordinator-reelected-without-load
description: A transaction coordinator misses its successor's term, and keeps its state when it is reelected.
timeouts: fast
phase: 0
duration: 8s
converge: 1m
cluster:
  zookeeper: 5
  brokers: 5
  racks:
    - a
    - b
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: false
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.fetch.backoff.ms: 50
    num.replica.fetchers: 3
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    max.incremental.fetch.session.cache.slots: 2
    replica.high.watermark.checkpoint.interval.ms: 500
    log.dirs: data1,data2
    log.segment.bytes: 1073741824
    log.retention.ms: 10000
    log.retention.check.interval.ms: 1000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 1
    log.flush.scheduler.interval.ms: 500
    log.flush.offset.checkpoint.interval.ms: 200
    log.flush.start.offset.checkpoint.interval.ms: 700
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    offsets.topic.replication.factor: 2
    group.initial.rebalance.delay.ms: 0
    transaction.state.log.num.partitions: 1
    transaction.state.log.replication.factor: 2
    transaction.state.log.min.isr: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: true
    feature.alterPartition: false
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - name: orders
    replicationFactor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
      flush.ms: 300
    replicas: [ [ 2, 5 ] ]
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
    replicas: [ [ 5, 2, 3 ] ]
producers:
  - rate: 5
    keys: 3
    maxOpen: 100
    config:
      acks: "1"
      max.in.flight.requests.per.connection: 1
      linger.ms: 0
      retry.backoff.max.ms: 600
      metadata.recovery.strategy: rebootstrap
    sends: []
  - rate: 5
    keys: 3
    maxOpen: 100
    config:
      acks: "1"
      max.in.flight.requests.per.connection: 1
      linger.ms: 0
      retry.backoff.max.ms: 600
      metadata.recovery.strategy: rebootstrap
    sends: []
  - rate: 5
    keys: 3
    maxOpen: 100
    config:
      acks: "1"
      max.in.flight.requests.per.connection: 1
      linger.ms: 0
      retry.backoff.max.ms: 600
      metadata.recovery.strategy: rebootstrap
    sends: []
consumers:
  - reassignEvery: 3s
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
      client.rack: b
      retry.backoff.ms: 250
      retry.backoff.max.ms: 250
      reconnect.backoff.ms: 200
      metadata.recovery.strategy: rebootstrap
  - reassignEvery: 3s
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 20000
      client.rack: b
      retry.backoff.ms: 250
      retry.backoff.max.ms: 250
      reconnect.backoff.ms: 200
      metadata.recovery.strategy: rebootstrap
  - group: billing
    assignor: cooperative-sticky
    processing: 10ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      client.rack: a
      reconnect.backoff.ms: 200
      metadata.recovery.rebootstrap.trigger.ms: 1000
  - group: billing
    assignor: cooperative-sticky
    processing: 10ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      client.rack: a
      reconnect.backoff.ms: 200
      metadata.recovery.rebootstrap.trigger.ms: 1000
  - group: billing
    assignor: cooperative-sticky
    processing: 10ms
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      client.rack: a
      reconnect.backoff.ms: 200
      metadata.recovery.rebootstrap.trigger.ms: 1000
faults:
  - { latency: b5, at: 1s, for: 318888us, by: 200ms }
  - { latency: b1, at: 1s, for: 318888us, by: 2ms }
  - { latency: zk4, at: 1s, for: 318888us, peers: "b1, b2, b3, b4, b5", direction: out, by: 10ms }
  - { clog: b5, at: 1266ms, for: 506ms, peers: "zk1, zk2, zk3, zk4, zk5", direction: in }
  - {
      latency: zk5,
      at: 1304ms,
      for: 1864ms,
      peers: "zk1, zk2, zk3, zk4, zk5",
      by: 500ms,
      jitter: 500ms
    }
  - { latency: zk2, at: 1318888us, for: 1470203us, by: 200ms }
  - {
      latency: zk3,
      at: 1318888us,
      for: 1470203us,
      peers: "b1, b2, b3, b4, b5",
      direction: out,
      by: 10ms
    }
  - { latency: zk5, at: 1318888us, for: 1470203us, by: 200ms }
  - { reset: b1, at: 1884ms, peers: "b1, b2, b3, b4, b5" }
  - { io-error: b4, at: 2182ms, for: 2294ms, directory: data1 }
  - { partition: b4, at: 2397933us, for: 1680ms, peers: "b1, b2, b3, b4, b5" }
  - {
      latency: b4,
      at: 2789091us,
      for: 27641us,
      peers: "b1, b2, b3, b4, b5",
      direction: in,
      by: 10ms
    }
  - { latency: zk2, at: 2789091us, for: 27641us, peers: "zk1, zk2, zk3, zk4, zk5", by: 50ms }
  - {
      latency: zk5,
      at: 2789091us,
      for: 27641us,
      peers: "b1, b2, b3, b4, b5",
      direction: out,
      by: 10ms
    }
  - { latency: b1, at: 2816732us, for: 3570480us, direction: in, by: 50ms }
  - { latency: b2, at: 2816732us, for: 3570480us, direction: out, by: 50ms }
  - {
      latency: zk3,
      at: 2816732us,
      for: 3570480us,
      peers: "zk1, zk2, zk3, zk4, zk5",
      direction: in,
      by: 2ms
    }
  - {
      latency: zk3,
      at: 4225ms,
      for: 2073ms,
      peers: "p1, p2, p3, t1, t2, t3, c1, c2, c3, c4, c5",
      direction: in,
      by: 20ms
    }
  - { clog: zk3, at: 4268ms, for: 622ms, peers: "zk1, zk2, zk3, zk4, zk5", direction: out }
  - { partition: b5, at: 4524ms, for: 180ms, direction: out }
  - { clog: b3, at: 4543ms, for: 674ms, peers: "zk1, zk2, zk3, zk4, zk5", direction: in }
  - { session-expiry: b5, at: 4790ms, for: 1348943us }
  - {
      clog: zk2,
      at: 5028ms,
      for: 706ms,
      peers: "p1, p2, p3, t1, t2, t3, c1, c2, c3, c4, c5",
      direction: out
    }
  - { partition: b1, at: 5049ms, for: 1497ms, direction: in }
  - { clog: zk5, at: 5140ms, for: 611ms, peers: "p1, p2, p3, t1, t2, t3, c1, c2, c3, c4, c5" }
  - { clog: b2, at: 5256ms, for: 532ms, peers: "b1, b2, b3, b4, b5", direction: in }
  - {
      delay-messages: zk5,
      at: 5502ms,
      for: 1602ms,
      type: AlterPartition.request,
      times: 18,
      by: 3533ms
    }
  - { session-expiry: b2, at: 6170ms, for: 1379234us }
  - {
      latency: zk4,
      at: 6387212us,
      for: 1612788us,
      peers: "zk1, zk2, zk3, zk4, zk5",
      direction: out,
      by: 10ms
    }
  - { latency: b3, at: 6387212us, for: 1612788us, by: 2ms }
  - {
      latency: b5,
      at: 6387212us,
      for: 1612788us,
      peers: "b1, b2, b3, b4, b5",
      direction: out,
      by: 50ms
    }
  - { clog: zk4, at: 6743ms, for: 682ms, peers: "zk1, zk2, zk3, zk4, zk5", direction: in }
  - { clock-drift: b1, at: 7337ms, for: 563ms, ppm: -50000 }
  - { clock-drift: b2, at: 7337ms, for: 563ms, ppm: -50000 }
  - { session-expiry: b1, at: 7659ms }
admin:
  - { at: 1217ms, reassign: __consumer_offsets-0, to: [ 3, 5 ] }
  - { at: 3025ms, reassign: __transaction_state-0, to: [ 3, 5 ] }
  - { at: 1220ms, reassign: __consumer_offsets-0, to: [ 2, 3 ] }
  - { at: 5771ms, reassign: __transaction_state-0, to: [ 2, 1 ] }
transfers:
  count: 3
  topic: payments
  accounts: 100
  rate: 5
  aborts: 10
  config:
    transaction.timeout.ms: 3000
    retry.backoff.ms: 250
    retry.backoff.max.ms: 600
    reconnect.backoff.ms: 20
    metadata.recovery.rebootstrap.trigger.ms: 1000
capacity:
  brokers:
    in: 100000
    out: 100000
