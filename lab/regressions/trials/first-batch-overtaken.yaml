name: first-batch-overtaken
description: A leader accepts a new producer's second batch first, and rejects the first until it times out.
timeouts: fast
kafka: "4.4"
duration: 3704ms
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      max.message.bytes: 400
    replicas: [ [ 2, 3, 1 ] ]
producers:
  - rate: 15
    maxOpen: 100
    padding: 50
    config:
      acks: all
      enable.idempotence: true
      batch.size: 2000
      delivery.timeout.ms: 120000
    sends:
      - { at: 1.1s, to: orders-0, key: k9 }
      - { at: 1.1s, to: orders-0, key: k5 }
      - { at: 1.1s, to: orders-0, key: k18 }
      - { at: 1.1s, to: orders-0, key: k187 }
      - { at: 1.1s, to: orders-0, key: k187 }
      - { at: 1.1s, to: orders-0, key: k187 }
      - { at: 1.1s, to: orders-0, key: k81 }
      - { at: 1.1s, to: orders-0, key: k102 }
      - { at: 1.1s, to: orders-0, key: k102 }
      - { at: 1.1s, to: orders-0, key: k16 }
      - { at: 1.1s, to: orders-0, key: k95 }
      - { at: 1.1s, to: orders-0, key: k118 }
      - { at: 1.1s, to: orders-0, key: k17 }
      - { at: 1.1s, to: orders-0, key: k15 }
      - { at: 1.1s, to: orders-0, key: k56 }
      - { at: 1161641us, to: orders-0, key: k80 }
      - { at: 1361639us, to: orders-0, key: k41 }
      - { at: 1428305us, to: orders-0, key: k147 }
      - { at: 1494971us, to: orders-0, key: k75 }
      - { at: 1561637us, to: orders-0, key: k194 }
      - { at: 1628303us, to: orders-0, key: k181 }
      - { at: 1694969us, to: orders-0, key: k131 }
      - { at: 1761635us, to: orders-0, key: k37 }
      - { at: 1828301us, to: orders-0, key: k100 }
      - { at: 1894967us, to: orders-0, key: k100 }
      - { at: 1961633us, to: orders-0, key: k53 }
      - { at: 2028299us, to: orders-0, key: k144 }
      - { at: 2094965us, to: orders-0, key: k168 }
faults:
  - {
      delay-messages: "ctl1, b1, b2, b3, p1, operator",
      at: 600ms,
      for: 1284263us,
      type: Metadata.response,
      times: 5,
      by: 937ms
    }
admin:
  - { at: 100ms, configure: orders, set: { index.interval.bytes: 1, compression.type: gzip } }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
