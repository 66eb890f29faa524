name: aborts-beside-throttle
description: A stream application keeps aborting, so a marker is in flight when the wait for a throttled move ends.
timeouts: fast
kafka: "3.9"
duration: 4s
converge: 10s
cluster:
  zookeeper: 1
  config:
    replica.fetch.min.bytes: 300
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
    group.initial.rebalance.delay.ms: 0
topics:
  - { name: output, config: { message.timestamp.before.max.ms: 1 } }
  - { name: input, partitions: 3 }
  - { name: moved, replicas: [ [ 1, 2 ] ] }
producers:
  - { rate: 10, topics: [ input ] }
  - { rate: 50, topics: [ moved ], padding: 100000 }
streams:
  count: 3
  from: input
  to: output
  config: { processing.guarantee: exactly_once_v2 }
admin:
  - { at: 3s, reassign: moved-0, to: [ 1, 3 ], throttle: 1000 }
