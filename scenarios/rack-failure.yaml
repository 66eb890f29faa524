name: rack-failure
description: >-
  A whole rack loses power. Kafka spreads each partition's three replicas over three racks, so two
  stay in sync. With min.insync.replicas=2, acks=all writes resume once the failure is detected
  (C-1, C-29).
timeouts: fast
duration: 45s
cluster:
  brokers: 6
  racks: [north, east, south]
topics:
  - name: orders
    partitions: 6
    config:
      min.insync.replicas: 2
producers:
  - count: 2
    rate: 25
consumers:
  - count: 1
faults:
  - { power-off: rack(east), at: 10s, for: 15s }
