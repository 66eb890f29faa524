name: edited-znode
description: An operator changes a topic's settings in ZooKeeper during dual write, and then reverts.
timeouts: fast
duration: 1s
converge: 10s
cluster: { zookeeper: 1, brokers: 2 }
topics: [{ name: orders, replicationFactor: 2, config: { retention.ms: 3600000 } }]
producers: [{ rate: 5 }]
rollout:
  controllers: 1
  patience: 5s
  steps:
    - { start: controllers }
    - { roll: brokers, mode: migration }
    - { until: dual-write }
    - { wait: 2s }
    - { set-znode: /config/topics/orders, data: '{"version":1,"config":{"retention.ms":"7200000"}}' }
    - { wait: 6s }
    - { retire: controllers }
    - { delete-znode: /controller }
