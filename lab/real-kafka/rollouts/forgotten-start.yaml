name: forgotten-start
description: A runbook rolls controllers that it has never started.
timeouts: fast
duration: 1s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 5 }]
rollout: { controllers: 1, steps: [{ roll: controllers, mode: kraft }, { wait: 1s }] }
faults: [{ kill: ctl1, when: step 2 starts, for: 200ms }]
