name: cancellation-cut-short
description: The controller fails while it cancels a reassignment, and the ISR later shrinks to a removed replica.
timeouts: fast
scaleTcp: true
kafka: "2.8"
duration: 206s
converge: 60s
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 4
  config:
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 2000
    replica.fetch.wait.max.ms: 250
    replica.fetch.max.bytes: 200
    log.initial.task.delay.ms: 200
    log.flush.offset.checkpoint.interval.ms: 500
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 4, 1 ] ]
producers:
  - rate: 3
    maxOpen: 100
    config:
      max.in.flight.requests.per.connection: 1
      batch.size: 300
      linger.ms: 200
      buffer.memory: 4000
      max.request.size: 400
    sends:
      - { at: 132412us, to: orders-0, key: k5 }
      - { at: 465745us, to: orders-0, key: k1 }
      - { at: 799078us, to: orders-0, key: k0 }
      - { at: 1132411us, to: orders-0, key: k0 }
      - { at: 1465744us, to: orders-0, key: k2 }
      - { at: 1799077us, to: orders-0, key: k3 }
      - { at: 2132410us, to: orders-0, key: k9 }
      - { at: 2465743us, to: orders-0, key: k0 }
      - { at: 2799076us, to: orders-0, key: k4 }
      - { at: 3132409us, to: orders-0, key: k5 }
      - { at: 3465742us, to: orders-0, key: k7 }
      - { at: 3799075us, to: orders-0, key: k3 }
      - { at: 4132408us, to: orders-0, key: k5 }
      - { at: 4465741us, to: orders-0, key: k0 }
      - { at: 4799074us, to: orders-0, key: k3 }
      - { at: 5132407us, to: orders-0, key: k9 }
      - { at: 5465740us, to: orders-0, key: k1 }
      - { at: 5799073us, to: orders-0, key: k5 }
      - { at: 6132406us, to: orders-0, key: k0 }
      - { at: 6465739us, to: orders-0, key: k4 }
      - { at: 6799072us, to: orders-0, key: k9 }
      - { at: 7132405us, to: orders-0, key: k6 }
      - { at: 7465738us, to: orders-0, key: k9 }
      - { at: 7799071us, to: orders-0, key: k1 }
      - { at: 8132404us, to: orders-0, key: k8 }
      - { at: 8465737us, to: orders-0, key: k8 }
      - { at: 8799070us, to: orders-0, key: k9 }
      - { at: 9132403us, to: orders-0, key: k8 }
      - { at: 9465736us, to: orders-0, key: k1 }
      - { at: 9799069us, to: orders-0, key: k8 }
      - { at: 10132402us, to: orders-0, key: k2 }
      - { at: 10465735us, to: orders-0, key: k0 }
      - { at: 10799068us, to: orders-0, key: k3 }
      - { at: 11132401us, to: orders-0, key: k8 }
      - { at: 11465734us, to: orders-0, key: k7 }
      - { at: 11799067us, to: orders-0, key: k3 }
      - { at: 12132400us, to: orders-0, key: k8 }
      - { at: 12465733us, to: orders-0, key: k8 }
      - { at: 12799066us, to: orders-0, key: k6 }
      - { at: 13132399us, to: orders-0, key: k3 }
      - { at: 13465732us, to: orders-0, key: k5 }
      - { at: 13799065us, to: orders-0, key: k2 }
      - { at: 14132398us, to: orders-0, key: k2 }
      - { at: 14465731us, to: orders-0, key: k4 }
      - { at: 14799064us, to: orders-0, key: k5 }
      - { at: 15132397us, to: orders-0, key: k1 }
      - { at: 15465730us, to: orders-0, key: k1 }
      - { at: 15799063us, to: orders-0, key: k0 }
  - rate: 1.5
    maxOpen: 100
    config:
      max.in.flight.requests.per.connection: 2
      batch.size: 100
      linger.ms: 200
      buffer.memory: 4000
    sends:
      - { at: 299852us, to: orders-0, key: k0 }
      - { at: 966518us, to: orders-0, key: k1 }
      - { at: 1633184us, to: orders-0, key: k1 }
      - { at: 2299850us, to: orders-0, key: k8 }
      - { at: 2966516us, to: orders-0, key: k3 }
      - { at: 3633182us, to: orders-0, key: k3 }
      - { at: 4299848us, to: orders-0, key: k0 }
      - { at: 4966514us, to: orders-0, key: k8 }
      - { at: 5633180us, to: orders-0, key: k9 }
      - { at: 6299846us, to: orders-0, key: k5 }
      - { at: 6966512us, to: orders-0, key: k2 }
      - { at: 7633178us, to: orders-0, key: k6 }
      - { at: 8299844us, to: orders-0, key: k9 }
      - { at: 8966510us, to: orders-0, key: k5 }
      - { at: 9633176us, to: orders-0, key: k7 }
      - { at: 10299842us, to: orders-0, key: k9 }
      - { at: 10966508us, to: orders-0, key: k5 }
      - { at: 11633174us, to: orders-0, key: k3 }
      - { at: 12299840us, to: orders-0, key: k2 }
      - { at: 12966506us, to: orders-0, key: k5 }
      - { at: 13633172us, to: orders-0, key: k2 }
      - { at: 14299838us, to: orders-0, key: k2 }
      - { at: 14966504us, to: orders-0, key: k1 }
      - { at: 15633170us, to: orders-0, key: k0 }
consumers:
  - {}
faults:
  - { loss: "zk1, b1, b2, b3, b4, p1, p2, c1, operator", at: 1s, for: 14s, rate: 3% }
  - { clog: b2, at: 2018ms, for: 2766ms, peers: "zk1, b1, b2, b3, b4" }
  - { clog: b1, at: 6413ms, for: 3210ms }
  - { clog: b2, at: 6822ms, for: 2.1s, direction: out }
  - { clog: b4, at: 11067ms, for: 2380ms, peers: zk1 }
  - { partition: b1, at: 13680ms, for: 1.9s, peers: b2 }
  - { kill: b1, at: 15s, for: 10ms }
  - { kill: b2, at: 15s, for: 10ms }
  - { kill: b4, at: 15s, for: 10ms }
admin:
  - { at: 715ms, configure: orders, set: { flush.ms: 300 } }
  - { at: 739ms, reassign: orders-0, to: [ 1, 3, 2 ] }
  - { at: 972ms, cancel-reassignment: orders-0 }
  - { at: 1441ms, delete-records: orders-0 }
  - { at: 2402ms, cancel-reassignment: orders-0 }
  - { at: 3174ms, reassign: orders-0, to: [ 1, 2, 4 ], via: zookeeper }
  - { at: 4658ms, configure: orders, set: { segment.ms: 300 } }
  - { at: 5588ms, delete-records: orders-0 }
  - { at: 6728ms, delete-records: orders-0 }
  - { at: 8325ms, cancel-reassignment: orders-0 }
  - { at: 9086ms, configure: orders, set: { min.insync.replicas: 2 } }
  - { at: 10000ms, reassign: orders-0, to: [ 4, 1 ], throttle: 2000 }
  - { at: 11175ms, delete-records: orders-0 }
  - { at: 11448ms, reassign: orders-0, to: [ 2, 3, 1 ] }
  - { at: 11984ms, cancel-reassignment: orders-0 }
  - { at: 12178ms, reassign: orders-0, to: [ 4, 3, 2 ] }
  - { at: 13547ms, reassign: orders-0, to: [ 4, 1, 3 ] }
  - { at: 14129ms, configure: orders, unset: [ flush.ms ] }
  - { at: 14980ms, cancel-reassignment: orders-0 }
  - { at: 15987ms, reassign: orders-0, to: [ 4, 2, 3, 1 ] }
  - {
      at: 15999ms,
      configure-broker: brokers,
      unset: [ leader.replication.throttled.rate, follower.replication.throttled.rate ]
    }
