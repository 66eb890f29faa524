name: same-offset-in-recreated-topic
description: A consumer reads a record, which a retry then stores at the same offset of the recreated topic.
timeouts: fast
kafka: "2.8"
duration: 8s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  racks:
    - a
    - b
  config:
    unclean.leader.election.interval.ms: 1000
    controlled.shutdown.enable: true
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 2000
    replica.fetch.min.bytes: 100
    replica.fetch.max.bytes: 1048576
    replica.fetch.response.max.bytes: 200
    replica.fetch.backoff.ms: 50
    num.replica.fetchers: 2
    max.incremental.fetch.session.cache.slots: 1000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    feature.truncationOnFetch: false
    feature.alterPartition: true
    feature.fetchSessions: true
topics:
  - name: orders
    partitions: 2
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
producers:
  - rate: 10
    maxOpen: 100
    config:
      acks: all
    sends:
      - { at: 7867us, to: orders-0, key: k8 }
      - { at: 107867us, to: orders-0, key: k3 }
      - { at: 207867us, to: orders-1, key: k0 }
      - { at: 307867us, to: orders-1, key: k1 }
      - { at: 407867us, to: orders-0, key: k4 }
      - { at: 507867us, to: orders-0, key: k8 }
      - { at: 607867us, to: orders-0, key: k3 }
      - { at: 707867us, to: orders-1, key: k1 }
      - { at: 807867us, to: orders-1, key: k6 }
      - { at: 907867us, to: orders-1, key: k1 }
      - { at: 1007867us, to: orders-1, key: k6 }
      - { at: 1107867us, to: orders-0, key: k5 }
      - { at: 1207867us, to: orders-0, key: k4 }
      - { at: 1307867us, to: orders-0, key: k7 }
      - { at: 1407867us, to: orders-0, key: k7 }
      - { at: 1507867us, to: orders-0, key: k4 }
      - { at: 1607867us, to: orders-1, key: k2 }
      - { at: 1707867us, to: orders-0, key: k7 }
      - { at: 1807867us, to: orders-1, key: k6 }
      - { at: 1907867us, to: orders-0, key: k3 }
      - { at: 2007867us, to: orders-0, key: k3 }
      - { at: 2107867us, to: orders-0, key: k3 }
      - { at: 2207867us, to: orders-0, key: k3 }
      - { at: 2307867us, to: orders-0, key: k8 }
      - { at: 2407867us, to: orders-0, key: k4 }
      - { at: 2507867us, to: orders-1, key: k6 }
      - { at: 2607867us, to: orders-0, key: k8 }
      - { at: 2707867us, to: orders-0, key: k5 }
      - { at: 2807867us, to: orders-0, key: k5 }
      - { at: 2907867us, to: orders-0, key: k9 }
      - { at: 3007867us, to: orders-0, key: k9 }
      - { at: 3107867us, to: orders-1, key: k2 }
      - { at: 3207867us, to: orders-1, key: k0 }
      - { at: 3307867us, to: orders-0, key: k9 }
      - { at: 3407867us, to: orders-0, key: k5 }
      - { at: 3507867us, to: orders-1, key: k6 }
      - { at: 3607867us, to: orders-1, key: k2 }
      - { at: 3707867us, to: orders-0, key: k5 }
      - { at: 3807867us, to: orders-1, key: k0 }
      - { at: 3907867us, to: orders-0, key: k5 }
      - { at: 4007867us, to: orders-1, key: k0 }
      - { at: 4107867us, to: orders-0, key: k3 }
      - { at: 4207867us, to: orders-0, key: k4 }
      - { at: 4307867us, to: orders-0, key: k3 }
      - { at: 4407867us, to: orders-1, key: k1 }
      - { at: 4507867us, to: orders-0, key: k9 }
      - { at: 4607867us, to: orders-1, key: k0 }
      - { at: 4707867us, to: orders-0, key: k3 }
      - { at: 4807867us, to: orders-0, key: k7 }
      - { at: 4907867us, to: orders-0, key: k7 }
      - { at: 5007867us, to: orders-0, key: k4 }
      - { at: 5107867us, to: orders-0, key: k7 }
      - { at: 5207867us, to: orders-0, key: k4 }
      - { at: 5307867us, to: orders-0, key: k4 }
      - { at: 5407867us, to: orders-0, key: k3 }
      - { at: 5507867us, to: orders-0, key: k7 }
      - { at: 5607867us, to: orders-0, key: k4 }
      - { at: 5707867us, to: orders-1, key: k1 }
      - { at: 5807867us, to: orders-0, key: k4 }
      - { at: 5907867us, to: orders-1, key: k6 }
      - { at: 6007867us, to: orders-0, key: k8 }
      - { at: 6107867us, to: orders-1, key: k1 }
      - { at: 6207867us, to: orders-0, key: k5 }
      - { at: 6307867us, to: orders-0, key: k5 }
      - { at: 6407867us, to: orders-1, key: k2 }
      - { at: 6507867us, to: orders-0, key: k9 }
      - { at: 6607867us, to: orders-0, key: k3 }
      - { at: 6707867us, to: orders-0, key: k4 }
      - { at: 6807867us, to: orders-0, key: k8 }
      - { at: 6907867us, to: orders-0, key: k8 }
      - { at: 7007867us, to: orders-0, key: k4 }
      - { at: 7107867us, to: orders-0, key: k3 }
      - { at: 7207867us, to: orders-1, key: k2 }
      - { at: 7307867us, to: orders-0, key: k7 }
      - { at: 7407867us, to: orders-0, key: k8 }
      - { at: 7507867us, to: orders-1, key: k0 }
      - { at: 7607867us, to: orders-0, key: k8 }
      - { at: 7707867us, to: orders-0, key: k8 }
      - { at: 7807867us, to: orders-0, key: k5 }
      - { at: 7907867us, to: orders-0, key: k9 }
consumers:
  - config:
      fetch.min.bytes: 400
      fetch.max.wait.ms: 400
faults:
  - {
      delay-messages: "b1, b2, b3",
      at: 1.5s,
      for: 952ms,
      type: OffsetForLeaderEpoch.response,
      times: 5,
      by: 955ms
    }
  - { stop: b1, at: 1.6s, for: 165ms }
admin:
  - { at: 100ms, create-topic: calm, replicationFactor: 2 }
  - { at: 350ms, reassign: calm-0, to: [ 3, 2 ] }
  - { at: 4.6s, delete-topic: orders }
  - {
      at: 5184ms,
      create-topic: orders,
      partitions: 2,
      replicationFactor: 3,
      config: { min.insync.replicas: 2, unclean.leader.election.enable: false }
    }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
