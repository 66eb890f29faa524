name: registered-again-after-removal
description: A late copy of a registration arrives after the broker was unregistered, and gives the same incarnation a new epoch.
timeouts: fast
kafka: "3.9"
phase: 0
duration: 5s
cluster:
  zookeeper: 0
  controllers: 3
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [[2, 3, 1]]
faults:
  - { duplicate-messages: "ctl1, ctl2, ctl3, b1, b2, b3", at: 0ms, for: 1s, type: BrokerRegistration.request, times: 5, by: 2489ms }
  - { kill: b3, at: 200ms, for: 500ms }
admin:
  - { at: 1.7s, unregister: b3 }
