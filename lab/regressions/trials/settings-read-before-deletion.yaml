name: settings-read-before-deletion
description: A lagging ZooKeeper server gives a broker the settings of a deleted topic for the recreated one.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 7s
converge: 3m
checkRecovery: true
cluster:
  firstBroker: 0
  config:
    default.replication.factor: 3
    follower.replication.throttled.rate: 300
    log.flush.interval.messages: 1
    feature.fetchSessions: false
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - config:
      enable.idempotence: false
    sends:
      - { at: 5.2s, to: orders-0 }
zookeeperClients:
  count: 2
  rate: 4
faults:
  - { crash-point: zk3, at: 1s, for: 4s, nth: 3 }
  - { clog: zk2, at: 5s, for: 1s, peers: zk1, direction: out }
admin:
  - { at: 5s, delete-topic: orders }
