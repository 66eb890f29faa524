name: swarm
description: >-
  The seed chooses the topology, configuration, workload and faults. Every trial breaks a
  different cluster in a different way. Use this scenario to search for bugs.
# Seeds take these in turn. The rest of this file describes the trials without a focus.
focus:
  pick: [cluster, replication, quorum, zookeeper, none, groups, log, transactions, producer, none,
         requests, replication, none, quorum, transactions, groups, none, log, requests, none,
         dense, dense, dense, dense, dense, dense, dense, dense, dense, dense,
         dense, dense, dense, dense, dense, dense, dense, dense, dense, dense]
# Three trials in four also get a few further features, such as fetching from followers or a busy operator.
extras: true
mode: { pick: [zookeeper, kraft] }
# Many short trials find more bugs than a few long ones. Trials with longer timeouts run for longer.
timeouts: { pick: [fast, fast, fast, fast, fast, fast, medium, default], with: pace }
duration: { pick: ["8s", "10s", "12s", "15s", "20s", "30s", "30s", "60s"], with: pace }
# A JoinGroup to a coordinator that has lost power waits for max.poll.interval.ms plus 5 s.
converge: { pick: ["1m", "1m", "1m", "1m", "1m", "1m", "2m", "6m"], with: pace }
cluster:
  zookeeper: { pick: [1, 3, 3, 3, 5] }
  brokers: { pick: [3, 3, 3, 4, 5] }
  config:
    auto.leader.rebalance.enable: { pick: [true, true, true, false] }
    # A deleted topic stays deleted until an operator recreates it.
    auto.create.topics.enable: false
    # Preferred elections move leaders while all brokers are healthy.
    leader.imbalance.check.interval.seconds: { pick: [1, 1, 5, 300] }
    # Older protocols: the leader writes the ISR itself, and followers truncate before they fetch.
    feature.alterPartition: { pick: [true, true, false] }
    feature.truncationOnFetch: { pick: [true, true, false] }
    # Small fetches make a follower catch up in many steps.
    replica.fetch.max.bytes: { pick: [1048576, 1048576, 400] }
    replica.high.watermark.checkpoint.interval.ms: { pick: [500, 5000] }
    # The smallest segments hold a few batches, so a crash affects several of them.
    log.segment.bytes:
      pick: [600, 600, 600, 600, 600, 4000, 4000, 100000, 100000, 1073741824, 1073741824, 1073741824]
      with: danger
    # By default the recovery point is checkpointed once a minute, which is hardly ever in a trial.
    log.flush.offset.checkpoint.interval.ms: { pick: [200, 60000] }
    # A broker that flushes every record must not lose one when it loses power. See nemesis.kinds.
    log.flush.interval.messages:
      pick: [&never 9223372036854775807, *never, *never, *never, *never, *never, 1, 1, 1, 1, 1, 1,
             *never, *never, *never, *never]
      with: hardware
    log.cleaner.backoff.ms: { pick: [1000, 5000] }
    # Retention overtakes followers, and sometimes consumers.
    log.initial.task.delay.ms: { pick: [500, 5000] }
    log.retention.check.interval.ms: { pick: [1000, 3000, 300000] }
    log.retention.ms: { pick: [3000, 10000, 604800000, 604800000] }
    # The behavior of releases before 3.7 and 3.3.
    feature.hwGatedByMinIsr: { pick: [true, true, true, true, true, true, false, false], with: generation }
    feature.isrEligibilityByLiveness: { pick: [true, true, true, false] }
    # KRaft only. It requires a high watermark that waits for min.insync.replicas.
    eligible.leader.replicas.enable:
      pick: [true, true, true, false, false, false, false, false]
      with: generation
    kraft.version: { pick: [0, 1] }
    # With frequent snapshots, nodes that start or lag have to load one.
    metadata.log.max.record.bytes.between.snapshots: { pick: [3000, 20971520, 20971520, 20971520, 20971520] }
    # Used only in trials with a consumer group. The partitions load one after another.
    offsets.topic.num.partitions: { pick: [1, 1, 5, 50] }
    # Used only in trials with transactions.
    transaction.state.log.num.partitions: { pick: [1, 1, 5, 50] }
    # By default a coordinator looks for timed-out transactions every 10 s, which is hardly ever in a trial.
    transaction.abort.timed.out.transaction.cleanup.interval.ms: { pick: [500, 500, 10000] }
topics:
  - name: orders
    partitions: { between: [1, 4] }
    replicationFactor: { pick: [3, 3, 3, 2] }
    config:
      min.insync.replicas: { pick: [2, 2, 1] }
      unclean.leader.election.enable: { pick: [false, false, false, true] }
  - name: payments
    partitions: { between: [1, 2] }
    replicationFactor: 3
    config:
      min.insync.replicas: 2
      cleanup.policy: { pick: [delete, delete, delete, delete, compact] }
      min.cleanable.dirty.ratio: { pick: [0.1, 0.5] }
producers:
  - count: { between: [1, 3] }
    rate: { pick: [50, 20, 5, 20, 25, 5, 20, 25, 5, 20, 25, 5], with: danger }
    keys: { pick: [3, 10, 0] }
    maxOpen: 100 # A search gains more from further trials than from the backlog of an outage.
    config:
      acks:
        pick: ["1", "all", "all", "all", "all", "all", "all", "all", "all", "all", "1", "1"]
        with: danger
      linger.ms: { pick: [0, 0, 5] }
      max.in.flight.requests.per.connection: { pick: [1, 5, 5] }
      # With the default, a producer uses added partitions only after an error.
      metadata.max.age.ms: { pick: [5000, 300000] }
consumers:
  - count: { between: [1, 2] }
    reassignEvery: { pick: ["3s", "1h"] }
    config: &reader
      # A group must learn of new partitions within the time allowed for convergence.
      metadata.max.age.ms: &metadata { pick: [5000, 20000] }
      isolation.level: &isolation
        pick: [read_uncommitted, read_uncommitted, read_uncommitted, read_uncommitted, read_committed]
        with: transactions
  # Three trials in ten also have a consumer group, including all trials with transactions.
  - count: { pick: [0, 0, 0, 0, 0, 0, 0, 2, 3, 2], with: transactions }
    group: billing
    # Half of the groups on KRaft use the consumer protocol, which selects Kafka 4.
    protocol: { pick: [classic, classic, classic, consumer, consumer, mixed] }
    static: { pick: [false, false, true] }
    assignor: { pick: [range, roundrobin, sticky, cooperative-sticky, cooperative-sticky] }
    commit: { pick: [auto, after, before] }
    processing: { pick: ["0ms", "1ms", "10ms"] }
    config:
      pick:
        - *reader
        - *reader
        - *reader
        # One slow commit gets these members expelled, and rebalances do not wait long.
        - metadata.max.age.ms: *metadata
          isolation.level: *isolation
          max.poll.interval.ms: 1500
          max.poll.records: 50
          heartbeat.interval.ms: 250
# One trial in five has transactions: either money transfers or stream processing.
transfers:
  count: { pick: [0, 0, 0, 0, 0, 0, 0, 0, 3, 0], with: transactions }
  topic: { pick: [orders, payments] }
  accounts: { pick: [3, 10, 100] }
  rate: { pick: [5, 20] }
  aborts: { pick: [10, 40] }
  config:
    # Sometimes the coordinator times a transaction out.
    transaction.timeout.ms: { pick: [60000, 1000, 3000] }
streams:
  count: { pick: [0, 0, 0, 0, 0, 0, 0, 0, 0, 2], with: transactions }
  from: payments
  to: orders
  config:
    # A batch larger than the smallest segment would be rejected forever.
    producer.batch.size: 500
# Some bugs need a sequence of faults that rarely happens by chance. Each sequence is in one trial of twelve.
faults:
  pick:
    # Brokers with slow disks lose power while they refill truncated logs.
    - - { partition: leader(payments-0), peers: servers, at: 2s, for: 3s }
      - { partition: leader(orders-0), peers: servers, at: 4s, for: 3s }
      - { slow-disk: brokers, by: 300ms, at: 1s, for: 1m }
      - { power-off: brokers, torn: always, when: replica(payments-0) refetches, after: 100ms, repeat: 4, for: 200ms }
      - { power-off: brokers, torn: always, when: replica(orders-0) refetches, after: 100ms, repeat: 4, for: 200ms }
    # Leaders learn late that their ISR change succeeded, while replicas come and go.
    - - { delay-messages: brokers, type: AlterPartition.response, by: 1s, at: 1s, for: 1m }
      - { stop: any(isr(payments-0)), when: isr(payments-0) grows, repeat: 8, for: 500ms }
      - { stop: any(isr(orders-0)), when: isr(orders-0) grows, repeat: 8, for: 500ms }
    - []
    - []
    # A follower restarts again while the proposal to add it to the ISR is on its way to the controller.
    - - { delay-messages: servers, type: AlterPartition.request, by: 2500ms, at: 1s, for: 5s }
      - { stop: b2, at: 1s, for: 600ms }
      - { stop: b2, when: b2 registers, after: 600ms, for: 600ms }
    # A leader dies with the controller, and connections break while the next one is elected.
    - - { kill: leader(orders-0), at: 2s, for: 6s }
      - { kill: controller, at: 2s, for: 500ms }
      - { reset: brokers, peers: servers, when: controller is chosen, repeat: 4 }
      - { reset: servers, peers: servers, when: zk-server joins, after: 3ms, repeat: 4 }
    - []
    - []
    # Coordinators move away and come back while requests to them are delayed.
    - - { session-expiry: coordinator(billing), at: 2s }
      - { clog: coordinator(billing), peers: clients, direction: in, at: 2900ms, for: 2800ms }
      - { stop: coordinator(billing), at: 5s, for: 2s }
    # Clients die while their transactions are ending, and some members are late for the next rebalance.
    - - { delay-messages: brokers, type: EndTxn.request, by: 2s, at: 4s, for: 500ms }
      - { kill: half(clients), at: 4500ms, for: 200ms }
      - { delay-messages: brokers, type: JoinGroup.request, by: 5s, at: 5s, for: 1m, rate: 30% }
    - []
    - []
  with: danger
nemesis:
  # Transactional clients get faults too.
  clients: { pick: [false, false, false, false, true], with: transactions }
  # Faults are dense in a short trial anyway, and a cluster that is always down does no work.
  intensity: { pick: [low, low, medium, high, low, low, medium, high, low, low, medium, high], with: danger }
  # Faults that react to dangerous events find more bugs per seed. See docs/reference/faults.md.
  reactive: eager
  # Most trials stay where Kafka guarantees something. Of 16 trials, 6 have no power loss, 6 have it and flush
  # every record, and 3 can lose unflushed records. Only one also has disks that ignore fsync and clocks that
  # are set back; the scenario swarm-bad-hardware concentrates on those.
  kinds:
    pick:
      - &crashes
        [kill, stop, pause, fast-restart, partition, clog, latency, loss, reset, session-expiry,
         delay-messages, slow-disk, clock-drift]
      - *crashes
      - *crashes
      - *crashes
      - *crashes
      - *crashes
      - &power
        [kill, stop, power-off, pause, fast-restart, partition, clog, latency, loss, reset, session-expiry,
         delay-messages, slow-disk, clock-drift]
      - *power
      - *power
      - *power
      - *power
      - *power
      - *power
      - *power
      - *power
      - [kill, stop, power-off, pause, fast-restart, partition, clog, latency, loss, reset, session-expiry,
         delay-messages, slow-disk, clock-offset, clock-drift, clock-jump, lying-fsync]
    with: hardware
# In one trial of ten an operator deletes records, whether or not they have been read.
admin:
  pick:
    - [{ at: 3s, delete-records: orders-0 }, { at: 6s, delete-records: orders-0 }]
    - []
    - []
    - []
    - []
    - []
    - []
    - []
    - []
    - []
# In one trial of three, operators perform maintenance during the faults.
maintenance:
  operations: { pick: [[0, 0], [0, 0], [1, 3]] }
