name: restoration-behind-hanging-transaction
description: A stream application cannot restore its state, because a transaction hangs in its changelog.
timeouts: fast
kafka: "2.8"
duration: 6s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 1000
    log.cleaner.backoff.ms: 500
    offsets.topic.num.partitions: 1
    group.consumer.session.timeout.ms: 1500
    transaction.state.log.num.partitions: 1
    transaction.state.log.segment.bytes: 2000
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 300
    transaction.remove.expired.transaction.cleanup.interval.ms: 500
    transaction.partition.verification.enable: false
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      segment.bytes: 2000
    replicas: [ [ 3, 1, 2 ] ]
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 3, 2 ], [ 2, 1, 3 ] ]
  - name: streams-counts-changelog
    partitions: 2
    config:
      retention.ms: 86402000
      cleanup.policy: compact,delete
    replicas: [ [ 3, 1, 2 ], [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 1122562us, to: payments-1, key: k1 }
      - { at: 3872562us, to: payments-0, key: k9 }
      - { at: 4372562us, to: payments-0, key: k5 }
streams:
  count: 2
  from: payments
  to: orders
  window: 2s
  grace: 0ms
  protocol: classic
  config:
    session.timeout.ms: 1500
    processing.guarantee: exactly_once_v2
    commit.interval.ms: 200
    producer.batch.size: 500
faults:
  - {
      duplicate-messages: "b1, b2, b3",
      at: 1s,
      for: 2s,
      type: EndTxn.request,
      times: 3,
      by: 2555ms
    }
  - { kill: s1, at: 1s, for: 2.8s }
  - { kill: s2, at: 4s, for: 675991us }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
