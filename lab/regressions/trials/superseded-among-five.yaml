name: superseded-among-five
description: The next leader of five ZooKeeper servers is paused, and misses the registration of a broker.
timeouts: fast
duration: 8s
cluster: { zookeeper: 5, brokers: 2, config: { zookeeper.session.timeout.ms: 4000 } }
topics: [{ name: orders, replicationFactor: 2 }]
producers: [{ rate: 2 }]
faults:
  - { power-off: zk5, at: 500ms, for: 7s }
  - { pause: zk4, when: zk4 reports ZkEpochEstablished, for: 6s }
  - { stop: b2, at: 4s, for: 500ms }
