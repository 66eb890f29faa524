name: outdated-leader-served
description: After a delayed UpdateMetadata request, a broker tells the final reader that the partition has no leader.
timeouts: fast
kafka: "2.8"
phase: 0
duration: 21459ms
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 4
  racks:
    - a
    - b
  config:
    unclean.leader.election.interval.ms: 1000
    controlled.shutdown.enable: true
    leader.imbalance.check.interval.seconds: 300
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 800
    replica.fetch.max.bytes: 1048576
    num.replica.fetchers: 1
    max.incremental.fetch.session.cache.slots: 1
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    feature.fetchSessions: true
topics:
  - name: orders
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
    replicas: [ [ 2, 1, 3 ] ]
producers:
  - rate: 10
    maxOpen: 100
    config:
      acks: all
    sends:
      - { at: 5359812us, to: orders-0, key: k5 }
      - { at: 5459812us, to: orders-0, key: k4 }
      - { at: 5559812us, to: orders-0, key: k8 }
      - { at: 5659812us, to: orders-0, key: k2 }
      - { at: 5759812us, to: orders-0, key: k8 }
      - { at: 5859812us, to: orders-0, key: k1 }
      - { at: 5959812us, to: orders-0, key: k0 }
      - { at: 6059812us, to: orders-0, key: k9 }
      - { at: 6159812us, to: orders-0, key: k0 }
      - { at: 6259812us, to: orders-0, key: k8 }
      - { at: 6359812us, to: orders-0, key: k6 }
      - { at: 6459812us, to: orders-0, key: k1 }
      - { at: 6559812us, to: orders-0, key: k3 }
      - { at: 6659812us, to: orders-0, key: k8 }
      - { at: 6759812us, to: orders-0, key: k9 }
      - { at: 6859812us, to: orders-0, key: k2 }
      - { at: 6959812us, to: orders-0, key: k2 }
      - { at: 7059812us, to: orders-0, key: k9 }
      - { at: 7159812us, to: orders-0, key: k7 }
      - { at: 7259812us, to: orders-0, key: k5 }
      - { at: 7359812us, to: orders-0, key: k0 }
      - { at: 7459812us, to: orders-0, key: k1 }
      - { at: 7559812us, to: orders-0, key: k4 }
      - { at: 7659812us, to: orders-0, key: k9 }
      - { at: 10559812us, to: orders-0, key: k7 }
  - rate: 10
    maxOpen: 100
    sends:
      - { at: 5371639us, to: orders-0, key: k7 }
      - { at: 5471639us, to: orders-0, key: k6 }
      - { at: 5571639us, to: orders-0, key: k0 }
      - { at: 5671639us, to: orders-0, key: k6 }
      - { at: 5771639us, to: orders-0, key: k7 }
      - { at: 5871639us, to: orders-0, key: k0 }
      - { at: 5971639us, to: orders-0, key: k9 }
      - { at: 6071639us, to: orders-0, key: k8 }
      - { at: 6171639us, to: orders-0, key: k5 }
      - { at: 6271639us, to: orders-0, key: k6 }
      - { at: 6371639us, to: orders-0, key: k3 }
      - { at: 6471639us, to: orders-0, key: k2 }
      - { at: 6571639us, to: orders-0, key: k3 }
      - { at: 6671639us, to: orders-0, key: k5 }
      - { at: 6771639us, to: orders-0, key: k5 }
      - { at: 6871639us, to: orders-0, key: k3 }
      - { at: 6971639us, to: orders-0, key: k9 }
      - { at: 7071639us, to: orders-0, key: k3 }
      - { at: 7171639us, to: orders-0, key: k2 }
      - { at: 7271639us, to: orders-0, key: k6 }
      - { at: 7371639us, to: orders-0, key: k8 }
      - { at: 7471639us, to: orders-0, key: k1 }
      - { at: 7571639us, to: orders-0, key: k0 }
      - { at: 7671639us, to: orders-0, key: k5 }
consumers:
  - config:
      fetch.max.bytes: 300
      max.partition.fetch.bytes: 200
faults:
  - { bandwidth: b2, at: 1.5s, for: 1709ms, bytesPerSecond: 2000 }
  - { pause: b1, at: 1.5s, for: 664ms }
  - { stop: b4, at: 7.5s, for: 381ms }
  - { clog: b1, at: 10.5s, for: 3662ms, peers: b4 }
  - { pause: b4, at: 14161ms, for: 4298ms }
  - { pause: b3, at: 14161ms, for: 4298ms }
  - {
      reorder-messages: b1,
      at: 18459ms,
      for: 1186ms,
      type: UpdateMetadata.request,
      times: 2,
      by: 2006ms
    }
admin:
  - { at: 100ms, create-topic: calm, replicationFactor: 2 }
  - { at: 350ms, reassign: calm-0, to: [ 4, 3, 2 ] }
  - { at: 1100ms, delete-topic: calm }
  - { at: 7.6s, delete-topic: orders }
  - {
      at: 8743ms,
      create-topic: orders,
      partitions: 1,
      replicationFactor: 3,
      config: { min.insync.replicas: 1, unclean.leader.election.enable: false }
    }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
