name: version-behind-after-revert
description: >-
  A migration is reverted after KRaft has committed two changes of a partition together. The znode's
  version is then below the partition epoch, and brokers ignore the next state.
timeouts: fast
duration: 2s
converge: 10s
cluster:
  zookeeper: 1
  brokers: 3
  # With the default of 25, fewer changes share a batch.
  config: { controller.quorum.append.linger.ms: 100 }
topics: [{ name: orders, partitions: 3, replicationFactor: 3 }]
producers: [{ rate: 5 }]
rollout:
  controllers: 1
  patience: 30s
  # Restarts the brokers once the last roll has been stuck for five seconds.
  workarounds: true
  steps:
    - { start: controllers }
    - { roll: brokers, mode: migration }
    - { until: dual-write }
    # Each broker reports its log directory while it rejoins the ISR.
    - { roll: brokers, mode: kraft }
    - { roll: brokers, mode: migration }
    - { until: dual-write }
    - { retire: controllers }
    - { set-znode: /controller_epoch, data: "1000" }
    - { delete-znode: /controller }
    - { delete-znode: /migration }
    - { roll: brokers, mode: zookeeper }
