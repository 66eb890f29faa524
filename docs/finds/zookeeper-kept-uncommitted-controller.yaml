# npx --no -- trial run docs/finds/zookeeper-kept-uncommitted-controller.yaml --seed 3 --real --mode zookeeper
name: zookeeper-kept-uncommitted-controller
description: The controller reads the uncommitted end of its own session from a ZooKeeper follower, and resigns.
kafka: 3.9
timeouts: fast
duration: 12s
converge: 10s
cluster: { brokers: 1, zookeeper: 3, zookeeperConfig: { syncLimit: 20 }, config: { zookeeper.session.timeout.ms: 4000 } }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 1 }]
faults:
  # The leader, zk3, expires the controller's session, but the others never get that transaction.
  - { partition: b1, peers: zk3, at: 500ms, for: 5500ms }
  - { partition: b1, peers: "zk1, zk2", at: 500ms, for: 5s }
  - { latency: zk3, peers: zookeeper, direction: out, by: 2500ms, at: 3s, for: 2s }
  - { kill: zookeeper, at: 5s, for: 100ms }
  # It wins the election and takes a snapshot, and then has to follow.
  - { partition: zk3, peers: zookeeper, at: 5200ms, for: 200ms }
  - { kill: zk3, at: 5400ms, for: 600ms }
  - { kill: "zk1, zk2", at: 5400ms, for: 100ms }
  - { partition: b1, peers: "zk1, zk2", at: 5500ms }
