name: decision-after-deleted-topic
description: A transaction completes without markers for a deleted topic, and a new coordinator loads the next one's decision.
timeouts: fast
scaleTcp: true
kafka: "3.9"
phase: 0
duration: 9s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 4
  config:
    controller.quorum.retry.backoff.ms: 10
    controller.quorum.append.linger.ms: 0
    initial.broker.registration.timeout.ms: 4500
    leader.imbalance.check.interval.seconds: 1
    default.replication.factor: 2
    num.partitions: 2
    auto.create.topics.enable: true
    min.insync.replicas: 2
    replica.lag.time.max.ms: 2000
    replica.fetch.max.bytes: 200
    leader.replication.throttled.rate: 5000
    follower.replication.throttled.rate: 5000
    replication.quota.window.num: 11
    replication.quota.window.size.seconds: 1
    log.roll.ms: 500
    log.retention.check.interval.ms: 800
    log.initial.task.delay.ms: 200
    log.cleanup.policy: compact
    log.cleaner.backoff.ms: 800
    log.cleaner.min.cleanable.ratio: 0.01
    log.cleaner.delete.retention.ms: 300
    log.cleaner.max.compaction.lag.ms: 3000
    offsets.topic.num.partitions: 1
    group.min.session.timeout.ms: 4000
    group.max.session.timeout.ms: 4000
    group.initial.rebalance.delay.ms: 600
    transaction.state.log.num.partitions: 1
    transaction.max.timeout.ms: 60000
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.fetchesOneMetadataBatch: false
topics:
  - name: orders
    partitions: 2
    replicationFactor: 2
    config:
      min.insync.replicas: 2
      leader.replication.throttled.replicas: 0:3,0:1
      follower.replication.throttled.replicas: "*"
producers:
  - rate: 10
    maxOpen: 100
    config:
      linger.ms: 200
      delivery.timeout.ms: 1500
      request.timeout.ms: 700
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 1500
consumers:
  - count: 2
    group: billing
    seeks: true
    commit: never
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      allow.auto.create.topics: false
      partition.assignment.strategy: roundrobin
faults:
  - { loss: "ctl1, b1, b2, b3, b4, p1, t1, c1, c2, operator", at: 1s, for: 14s, rate: 3% }
  - {
      delay-messages: "ctl1, b1, b2, b3, b4, p1, t1, c1, c2, operator",
      at: 1s,
      for: 14s,
      type: ConsumerGroupHeartbeat.response,
      rate: 50%,
      by: 516ms
    }
  - {
      delay-messages: "ctl1, b1, b2, b3, b4, p1, t1, c1, c2, operator",
      at: 1s,
      for: 14s,
      type: Fetch.response,
      rate: 10%,
      by: 199ms
    }
  - {
      delay-messages: "ctl1, b1, b2, b3, b4, p1, t1, c1, c2, operator",
      at: 1s,
      for: 14s,
      type: Heartbeat.request,
      rate: 50%,
      by: 28ms
    }
  - { kill: p1, at: 1261ms, for: 1ms }
  - { kill: b4, at: 1290ms, for: 7ms }
  - { stop: c1, at: 1606ms, for: 855ms }
  - { kill: c1, at: 1867ms, for: 2ms }
  - { kill: p1, at: 2123ms, for: 135ms }
  - { delay-messages: b4, at: 2210ms, for: 564ms, type: Fetch.response, by: 1323ms }
  - { stop: b1, at: 3278ms, for: 1521ms }
  - { kill: b2, at: 3383ms, for: 104ms }
  - { kill: b4, at: 5539ms, for: 9ms }
admin:
  - { at: 4215ms, delete-topic: orders }
  - {
      at: 6202ms,
      create-topic: orders,
      partitions: 2,
      replicationFactor: 2,
      config:
        {
          min.insync.replicas: 2,
          leader.replication.throttled.replicas: "0:3,0:1",
          follower.replication.throttled.replicas: "*"
        }
    }
