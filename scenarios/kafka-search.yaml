name: kafka-search
description: >-
  The search for Kafka's maintainers: run it with --real on your build. Most trials have three
  controllers, a group on each rebalance protocol, transactions and operator actions. They break one
  part of Kafka on purpose, and add random faults. The others are focused on one subsystem.
fit: real
# More than half of the seeds are focused, and the rest of this file describes the others.
focus:
  pick: [producer, none, replication, none, transactions, groups, transactions, log, none, none,
    none, none, none, none, quorum, none, log, none, none, quorum,
    none, log, none, none, none, requests, none, quorum, transactions, groups,
    dense, dense, dense, dense, dense, dense, dense, dense, dense, dense]
mode: kraft
timeouts: fast
# A trial on real Kafka costs CPU time for every message, so trials are short and the load is light.
duration: 8s
converge: 40s
cluster:
  controllers: 3
  brokers: { pick: [3, 4] }
  config:
    auto.create.topics.enable: false
    min.insync.replicas: 2
    leader.imbalance.check.interval.seconds: { pick: [1, 5, 300] }
    replica.lag.time.max.ms: 1000
    # Small fetches make a follower catch up in many steps.
    replica.fetch.max.bytes: { pick: [1048576, 400] }
    replica.high.watermark.checkpoint.interval.ms: { pick: [500, 5000] }
    # Small segments give recovery, retention and the cleaner something to do.
    log.segment.bytes: { pick: [1000, 1000, 4000, 1073741824] }
    log.flush.offset.checkpoint.interval.ms: { pick: [200, 60000] }
    log.cleaner.backoff.ms: 500
    log.initial.task.delay.ms: 500
    log.retention.check.interval.ms: 1000
    # With frequent snapshots, nodes that start or lag have to load one.
    metadata.log.max.record.bytes.between.snapshots: { pick: [3000, 20971520] }
    # With one partition, a fault can target the coordinator of all groups or all transactions.
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    # Clients before 4.0 use version 1.
    transaction.version: { pick: [2, 2, 2, 1] }
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    group.consumer.session.timeout.ms: 2000
    group.consumer.heartbeat.interval.ms: 400
topics:
  - name: orders
    partitions: 2
    replicationFactor: 3
    config:
      retention.ms: { pick: [4000, 604800000, 604800000, 604800000, 604800000] }
  - name: payments
    replicationFactor: 3
    config:
      cleanup.policy: { pick: [compact, compact, delete, delete, delete, delete], with: transactions }
      min.cleanable.dirty.ratio: 0.01
producers:
  - rate: 12
    maxOpen: 100
    keys: { pick: [3, 10] }
    config:
      acks: all
      # With the default, a producer uses added partitions only after an error.
      metadata.max.age.ms: { pick: [5000, 300000] }
consumers:
  - count: 2
    group: billing
    topics: [orders]
    protocol: classic
    static: { pick: [false, false, true] }
    assignor: { pick: [range, cooperative-sticky] }
    commit: { pick: [auto, after] }
    config:
      # A group must learn of new partitions within the time allowed for convergence.
      metadata.max.age.ms: 5000
      auto.commit.interval.ms: 700
      session.timeout.ms: 2000
      heartbeat.interval.ms: 400
  - group: shipping
    protocol: consumer
    config: &shipping
      metadata.max.age.ms: 5000
      auto.commit.interval.ms: 700
      isolation.level: read_committed
  - group: shipping
    protocol: consumer
    static: true
    config: *shipping
# Two trials in three transfer money, and the others process a stream.
transfers:
  count: { pick: [1, 1, 1, 1, 0, 0], with: transactions }
  topic: { pick: [payments, payments, orders, orders, orders, orders], with: transactions }
  accounts: 10
  rate: 4
  aborts: 30
  config:
    # Sometimes the coordinator times a transaction out.
    transaction.timeout.ms: { pick: [60000, 1500, 1500] }
streams:
  count: { pick: [0, 0, 0, 0, 1, 1], with: transactions }
  from: payments
  to: orders
  config:
    commit.interval.ms: 300
    # A batch larger than the smallest segment would be rejected forever.
    producer.batch.size: 500
admin:
  # Small segments would otherwise have empty indexes.
  - { at: 1ms, configure: orders, set: { index.interval.bytes: 150 } }
  # This looks up offsets by timestamp in logs that have been recovered or truncated.
  - { at: 7900ms, describe: topics }
# Fifty seeds of random faults would miss most of these situations.
faults:
  pick:
    # Leaders and coordinators keep their clients but lose the cluster, so their logs diverge.
    - - { partition: leader(orders-0), peers: servers, at: 1s, for: 2500ms }
      - { partition: coordinator(billing), peers: servers, at: 4500ms, for: 2500ms }
    - []
    # Brokers lose power in turn, and recover torn logs.
    - - { power-off: leader(orders-0), torn: always, at: 1500ms, for: 200ms }
      - { power-off: leader(payments-0), torn: always, at: 4s, for: 200ms }
      - { kill: leader(orders-1), at: 6500ms, for: 200ms }
    # One controller falls behind, and the leader fails just as it returns.
    - - { partition: ctl2, peers: controllers, at: 500ms, for: 2500ms }
      - { stop: any(brokers), at: 1s, for: 500ms }
      - { clog: controller, peers: controllers, at: 2900ms, for: 1500ms }
      - { stop: any(brokers), at: 3s, for: 500ms }
      - { power-off: controllers, at: 6s, for: 100ms }
    # Controllers hold elections while their votes are delayed.
    - - { delay-messages: controllers, type: Vote.request, by: 200ms, at: 500ms, for: 6s }
      - { kill: controller, at: 1s, for: 100ms }
      - { kill: controller, when: controller changes, after: 500ms, repeat: 2, for: 100ms }
    # A coordinator fails before its markers are written, and a leader before its responses have arrived.
    - - { delay-messages: brokers, type: WriteTxnMarkers.request, by: 1500ms, at: 1s, for: 1500ms }
      - { kill: leader(__transaction_state-0), at: 2400ms, for: 200ms }
      - { drop-messages: clients, type: Produce.response, at: 5s, for: 1s, times: 2 }
      - { kill: leader(orders-0), at: 6s, for: 200ms }
    # Clients outlive their sessions and transactions, and their requests arrive late.
    - - { delay-messages: brokers, type: OffsetCommit.request, by: 1s, at: 1s, for: 1s }
      - { duplicate-messages: brokers, type: ConsumerGroupHeartbeat.request, by: 4s, at: 100ms, for: 2s }
      - { pause: half(clients), at: 1500ms, for: 2800ms }
      - { delay-messages: brokers, type: EndTxn.request, by: 1s, at: 5s, for: 1s }
      - { kill: half(clients), at: 5500ms, for: 200ms }
    # The active controller keeps its brokers but loses the quorum, and a transaction stays open.
    - - { partition: controller, peers: controllers, at: 1s, for: 6s }
      - { delay-messages: brokers, type: EndTxn.request, by: 2900ms, at: 2s, for: 1s }
      - { kill: clients, at: 6500ms, for: 200ms }
    # A follower goes down again while the request that adds it to the ISR is in flight.
    - - { stop: b2, at: 500ms, for: 300ms }
      - { delay-messages: controllers, type: AlterPartition.request, by: 2700ms, at: 800ms, for: 2s }
      - { stop: b2, at: 2800ms, for: { pick: [100ms, 2500ms] } }
      - { delay-messages: brokers, type: AlterPartition.response, by: 500ms, at: 5s, for: 3s }
      - { clog: b3, peers: brokers, at: 5500ms, for: 2s }
    - []
    - []
  # This name also seeds the choice. With it, seeds 1 to 30 play every entry.
  with: trouble
# The sequences above get mostly network faults on top. Once too many replicas have failed, Kafka
# guarantees little, and a bug would be excused. For the same reason, no disk lies and no clock is set back.
nemesis:
  clients: true
  intensity: low
  reactive: { pick: [true, true, true, true, true, true, true, true, true, true, eager], with: trouble }
  kinds:
    pick:
      - &network [clog, latency, loss, reset, delay-messages, slow-disk]
      - *network
      - *network
      - *network
      - *network
      - *network
      - *network
      - *network
      - *network
      - [kill, stop, power-off, pause, partition, clog, reset, delay-messages, slow-disk]
      - [kill, stop, pause, fast-restart, partition, clog, latency, reset, delay-messages]
    with: trouble
maintenance:
  operations: [1, 2]
  # Rebuilding followers mostly finds the known bug former-replica-eligible.
  kinds: [reassign, reassign, reassign, cancel, elect, grow, recreate, configure, bounce]
