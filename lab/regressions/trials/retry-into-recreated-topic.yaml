name: retry-into-recreated-topic
description: A retry that was sent before a topic was recreated is overtaken in the new topic.
timeouts: fast
scaleTcp: true
kafka: "2.8"
duration: 5s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    default.replication.factor: 3
    log.flush.interval.messages: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 50ms, to: orders-0 }
      - { at: 2650ms, to: orders-0 }
      - { at: 2750ms, to: orders-0 }
      - { at: 2850ms, to: orders-0 }
consumers:
  - {}
faults:
  - {
      delay-messages: "zk1, b1, b2, b3, p1, c1, operator",
      at: 1s,
      for: 3s,
      type: Fetch.response,
      rate: 10%,
      by: 108ms
    }
  - {
      delay-messages: "zk1, b1, b2, b3, p1, c1, operator",
      at: 1s,
      for: 3s,
      type: Produce.request,
      rate: 50%,
      by: 355ms
    }
admin:
  - { at: 2980ms, delete-topic: orders }
