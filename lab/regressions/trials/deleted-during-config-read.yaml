name: deleted-during-config-read
description: A broker deletes a replica while it reads that topic's changed settings, and the topic is recreated.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 11564922us
converge: 3m
checkRecovery: true
cluster:
  brokers: 4
  firstBroker: 0
  config:
    auto.create.topics.enable: false
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 3, 0 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
consumers:
  - {}
faults:
  - {
      delay-messages: "zk1, zk2, zk3, b0, b1, b2, b3, p1, c1, operator",
      at: 798172us,
      for: 9766750us,
      type: ping,
      rate: 50%,
      by: 25ms
    }
  - {
      delay-messages: "zk1, zk2, zk3, b0, b1, b2, b3, p1, c1, operator",
      at: 798172us,
      for: 9766750us,
      type: notification,
      rate: 50%,
      by: 1440ms
    }
  - {
      delay-messages: "zk1, zk2, zk3, b0, b1, b2, b3, p1, c1, operator",
      at: 798172us,
      for: 9766750us,
      type: reply,
      rate: 50%,
      by: 661ms
    }
  - { kill: zk3, at: 3906172us, for: 1ms }
  - { power-off: zk3, at: 6017172us, for: 933ms }
  - { power-off: zk2, at: 6067172us, for: 2347ms }
  - { partition: zk3, at: 8793172us, for: 963ms }
  - { kill: zk3, at: 8834172us, for: 163ms }
admin:
  - { at: 595172us, reassign: orders-0, to: [ 1, 0 ] }
  - { at: 1848172us, configure: orders, unset: [ flush.ms ] }
  - { at: 6958172us, reassign: orders-0, to: [ 1, 2 ], via: zookeeper }
  - { at: 10282922us, configure: orders, set: { segment.ms: 2000 } }
  - { at: 4723172us, delete-topic: orders }
  - {
      at: 6096172us,
      create-topic: orders,
      partitions: 1,
      replicationFactor: 3,
      config: { min.insync.replicas: 2 }
    }
