name: k-12
description: >-
  The active controller is removed from the voters. It stays active until the change is committed,
  and then resigns (K-12).
timeouts: fast
duration: 15s
cluster:
  controllers: 4
  brokers: 3
  config:
    kraft.version: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 5s, remove-voter: ctl3 }
