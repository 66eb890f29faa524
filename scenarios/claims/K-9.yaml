name: k-9
description: >-
  An isolated controller rejoins with a higher epoch and deposes a healthy leader (K-9).
timeouts: fast
duration: 15s
cluster:
  controllers: 3
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { partition: "any(except(controllers, controller-leader))", at: 5s, for: 5s }
