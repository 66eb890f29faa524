name: short-ensemble-crash
description: The leader of a ZooKeeper ensemble is killed under two clients.
timeouts: fast
duration: 3s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 5 }
faults:
  - { kill: zk-leader, at: 1s, for: 1s }
