name: offset-removed-by-former-coordinator
description: A topic is deleted while a commit is in flight, and a former coordinator removes the offset after the current one.
timeouts: fast
scaleTcp: true
kafka: "4.1"
duration: 8s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    eligible.leader.replicas.enable: false
    min.insync.replicas: 2
    offsets.topic.num.partitions: 1
    offsets.topic.replication.factor: 2
    transaction.state.log.replication.factor: 2
    transaction.state.log.min.isr: 2
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 3560ms, to: orders-0 }
      - { at: 4220ms, to: orders-0 }
consumers:
  - group: billing
    static: true
    subscribe: regex
    seeks: true
    commit: async
    config:
      isolation.level: read_committed
      group.protocol: consumer
faults:
  - { pause: b3, at: 1s, for: 3630ms }
admin:
  - { at: 4450ms, delete-topic: orders }
  - {
      at: 5160ms,
      create-topic: orders,
      partitions: 1,
      replicationFactor: 3,
      config: { min.insync.replicas: 2, follower.replication.throttled.replicas: "0:2,0:1" }
    }
