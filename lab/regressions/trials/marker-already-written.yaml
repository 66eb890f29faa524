name: marker-already-written
description: A new coordinator skips the markers that its predecessor has already written.
timeouts: fast
scaleTcp: true
kafka: "2.8"
duration: 16s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    feature.verifiesTransactions: true
    auto.create.topics.enable: false
    min.insync.replicas: 2
    replica.lag.time.max.ms: 1000
    log.roll.ms: 500
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
producers:
  - rate: 3
    config:
      linger.ms: 200
    sends:
      - { at: 146959us, to: orders-0, key: k7 }
      - { at: 480292us, to: orders-0, key: k5 }
      - { at: 813625us, to: orders-0, key: k5 }
      - { at: 1146958us, to: orders-0, key: k9 }
      - { at: 1480291us, to: orders-0, key: k3 }
      - { at: 1813624us, to: orders-0, key: k5 }
      - { at: 2146957us, to: orders-1, key: k2 }
      - { at: 2480290us, to: orders-1, key: k1 }
      - { at: 2813623us, to: orders-1, key: k6 }
      - { at: 3146956us, to: orders-0, key: k8 }
      - { at: 3480289us, to: orders-1, key: k1 }
      - { at: 3813622us, to: orders-1, key: k0 }
      - { at: 4146955us, to: orders-0, key: k8 }
      - { at: 4480288us, to: orders-1, key: k2 }
      - { at: 4813621us, to: orders-1, key: k0 }
      - { at: 5146954us, to: orders-1, key: k2 }
      - { at: 5480287us, to: orders-1, key: k6 }
      - { at: 5813620us, to: orders-1, key: k2 }
      - { at: 6146953us, to: orders-1, key: k1 }
      - { at: 6480286us, to: orders-0, key: k4 }
      - { at: 6813619us, to: orders-1, key: k0 }
      - { at: 7146952us, to: orders-1, key: k1 }
      - { at: 9505247us, to: orders-0, key: k4 }
      - { at: 9838580us, to: orders-1, key: k0 }
      - { at: 10171913us, to: orders-0, key: k7 }
      - { at: 10505246us, to: orders-1, key: k6 }
      - { at: 10838579us, to: orders-0, key: k4 }
      - { at: 11171912us, to: orders-0, key: k4 }
      - { at: 11505245us, to: orders-1, key: k2 }
      - { at: 11838578us, to: orders-1, key: k6 }
      - { at: 12171911us, to: orders-0, key: k4 }
      - { at: 12505244us, to: orders-1, key: k6 }
      - { at: 12838577us, to: orders-1, key: k1 }
      - { at: 13171910us, to: orders-0, key: k9 }
      - { at: 13505243us, to: orders-1, key: k6 }
      - { at: 13838576us, to: orders-0, key: k5 }
      - { at: 14171909us, to: orders-0, key: k9 }
      - { at: 14505242us, to: orders-0, key: k5 }
      - { at: 14838575us, to: orders-0, key: k3 }
      - { at: 15144642us, to: orders-0, key: k7 }
      - { at: 15477975us, to: orders-0, key: k8 }
      - { at: 15811308us, to: orders-1, key: k2 }
transfers:
  count: 1
  accounts: 10
  rate: 3
  aborts: 30
  config:
    transaction.timeout.ms: 1500
consumers:
  - group: billing
    config:
      isolation.level: read_committed
  - group: billing
    config:
      isolation.level: read_committed
faults:
  - {
      delay-messages: "zk1, b1, b2, b3, p1, t1, c1, c2",
      at: 1s,
      for: 14s,
      type: EndTxn.request,
      rate: 50%,
      by: 505ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, p1, t1, c1, c2",
      at: 1s,
      for: 14s,
      type: Fetch.request,
      rate: 10%,
      by: 344ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, p1, t1, c1, c2",
      at: 1s,
      for: 14s,
      type: InitProducerId.response,
      rate: 10%,
      by: 1732ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, p1, t1, c1, c2",
      at: 1s,
      for: 14s,
      type: JoinGroup.response,
      rate: 50%,
      by: 321ms
    }
  - { delay-messages: b3, at: 1s, for: 1130ms, type: SyncGroup.response, by: 159ms }
  - { stop: c1, at: 1525ms, for: 556ms }
  - { delay-messages: c2, at: 2347ms, for: 1739ms, type: SyncGroup.response, by: 150ms }
  - { stop: b3, at: 3707ms, for: 1796ms }
  - { stop: c2, at: 3936ms, for: 2364ms }
  - { delay-messages: c2, at: 4108ms, for: 172ms, type: JoinGroup.response, by: 41ms }
  - { stop: b1, at: 4284ms, for: 236ms }
  - { stop: c1, at: 5423ms, for: 781ms }
  - { delay-messages: t1, at: 6614ms, for: 65ms, type: FindCoordinator.response, by: 686ms }
  - { kill: b2, at: 6745ms, for: 445ms }
  - { stop: p1, at: 7479ms, for: 1875ms }
  - { delay-messages: b3, at: 7503ms, for: 9ms, type: EndTxn.response, by: 166ms }
  - { delay-messages: c2, at: 7749ms, for: 1208ms, type: InitProducerId.request, by: 979ms }
  - { stop: c1, at: 8513ms, for: 3570ms }
  - { kill: t1, at: 9722ms, for: 1230ms }
  - { stop: b2, at: 10806ms, for: 21ms }
  - { clog: b2, at: 10829ms, for: 107ms }
  - { delay-messages: b3, at: 10988ms, for: 1671ms, type: SyncGroup.request, by: 1196ms }
  - { delay-messages: c2, at: 11228ms, for: 1557ms, type: FindCoordinator.response, by: 24ms }
  - { delay-messages: c1, at: 12488ms, for: 609ms, type: SyncGroup.request, by: 1492ms }
  - { kill: c1, at: 13180ms, for: 1ms }
  - { delay-messages: t1, at: 14586ms, for: 24ms, type: FindCoordinator.request, by: 416ms }
  - { stop: b2, at: 14665ms, for: 59ms }
  - { stop: p1, at: 14961ms, for: 1ms }
  - { clog: t1, at: 14986ms, for: 1ms, peers: "p1, t1, c1, c2" }
  - { kill: b1, at: 15s, for: 10ms }
  - { kill: b2, at: 15s, for: 10ms }
  - { kill: b3, at: 15s, for: 10ms }
