name: unfencing-rolled-back
description: >-
  The active controller dies while it copies the metadata, just after it has unfenced the last broker. That
  broker then stays fenced.
timeouts: fast
duration: 2s
converge: 10s
cluster: { zookeeper: 1, brokers: 2 }
topics: [{ name: orders, partitions: 2, replicationFactor: 2 }]
producers: [{ rate: 5 }]
rollout:
  controllers: 3
  patience: 10s
  steps:
    - { start: controllers }
    - { roll: brokers, mode: migration }
    - { name: copy, until: dual-write }
    - { roll: b1, mode: kraft }
faults:
  # The copy starts when the last broker has registered, so it races with that broker's unfencing.
  - { delay-messages: controllers, peers: b2, type: BrokerHeartbeat.request, by: 100ms, when: b2 shuts down during step 2, for: 2s }
  # A copy of a real cluster takes seconds. This one lasts long enough only if ZooKeeper pauses.
  - { pause: zookeeper, when: znode /controller changes during step copy, after: 15ms, for: 600ms }
  - { kill: controller-leader, when: znode /controller changes during step copy, after: 500ms, for: 1s }
