name: repeated-vote
description: A controller repeats a vote after its log has grown.
timeouts: fast
kafka: "4.4"
duration: 8s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 5
  config:
    auto.create.topics.enable: false
    offsets.topic.num.partitions: 50
    transaction.state.log.num.partitions: 1
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: true
  - name: payments
    partitions: 2
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - { count: 3, rate: 5, config: { acks: all, max.in.flight.requests.per.connection: 5 } }
faults:
  - { kill: ctl1, at: 2s, for: 500ms }
  - { partition: ctl4, at: 2755186us, for: 684ms }
  - { kill: ctl4, at: 3588982us, for: 596ms }
  - { kill: ctl5, at: 3588982us, for: 596ms }
  - { fast-restart: ctl3, at: 4068ms, for: 70ms }
checkRecovery: true
