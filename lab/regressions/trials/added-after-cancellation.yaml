name: added-after-cancellation
description: A leader that is shutting down adds a replica to the ISR after a replaced reassignment has removed it.
timeouts: fast
scaleTcp: true
kafka: "2.8"
phase: 0
duration: 16s
converge: 60s
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    auto.create.topics.enable: false
    min.insync.replicas: 2
    replica.lag.time.max.ms: 2000
    log.initial.task.delay.ms: 200
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 500
    offsets.topic.num.partitions: 1
    offsets.topic.replication.factor: 2
    transaction.state.log.num.partitions: 1
    transaction.state.log.replication.factor: 2
    transaction.state.log.min.isr: 2
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
  zookeeperConfig:
    snapCount: 10
topics:
  - name: orders
    replicationFactor: 2
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2 ] ]
producers:
  - rate: 3
    maxOpen: 100
    config:
      linger.ms: 200
    sends:
      - { at: 553398us, to: orders-0, key: k2 }
      - { at: 886731us, to: orders-0, key: k1 }
      - { at: 1553397us, to: orders-0, key: k6 }
      - { at: 3886728us, to: orders-0, key: k1 }
      - { at: 5220060us, to: orders-0, key: k6 }
      - { at: 5553393us, to: orders-0, key: k2 }
      - { at: 7553391us, to: orders-0, key: k6 }
      - { at: 7886724us, to: orders-0, key: k0 }
      - { at: 8220057us, to: orders-0, key: k2 }
      - { at: 8553390us, to: orders-0, key: k2 }
      - { at: 8886723us, to: orders-0, key: k0 }
      - { at: 9220056us, to: orders-0, key: k2 }
      - { at: 9886722us, to: orders-0, key: k6 }
      - { at: 10220055us, to: orders-0, key: k0 }
      - { at: 10553388us, to: orders-0, key: k6 }
      - { at: 10886721us, to: orders-0, key: k0 }
      - { at: 11886720us, to: orders-0, key: k6 }
      - { at: 12553386us, to: orders-0, key: k0 }
      - { at: 13553385us, to: orders-0, key: k0 }
      - { at: 14926489us, to: orders-0, key: k0 }
consumers:
  - group: billing
    commit: before
    config:
      partition.assignment.strategy: roundrobin
      isolation.level: read_committed
      fetch.max.wait.ms: 900
      fetch.max.bytes: 1000
      max.poll.records: 3
    seeks: true
faults:
  - { loss: "zk1, b1, b2, b3, p1, t1, c1, operator", at: 1s, for: 14s, rate: 3% }
  - {
      delay-messages: "zk1, b1, b2, b3, p1, t1, c1, operator",
      at: 1s,
      for: 14s,
      type: Fetch.response,
      rate: 10%,
      by: 60ms
    }
  - { stop: c1, at: 1311ms, for: 3120ms }
  - { kill: t1, at: 2464ms, for: 277ms }
  - { stop: b2, at: 5564ms, for: 132ms }
  - { partition: b3, at: 5629ms, for: 4480ms }
  - { kill: b1, at: 11659ms, for: 62ms }
  - { stop: b3, at: 13216ms, for: 2417ms }
  - { partition: b1, at: 13398ms, for: 359ms }
admin:
  - { at: 6358ms, reassign: __consumer_offsets-0, to: [ 3, 1 ] }
  - { at: 10511ms, reassign: __transaction_state-0, to: [ 1, 2 ] }
  - { at: 9671ms, reassign: __consumer_offsets-0, to: [ 1, 2 ] }
  - { at: 1395ms, reassign: __transaction_state-0, to: [ 2, 3 ] }
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 1500
