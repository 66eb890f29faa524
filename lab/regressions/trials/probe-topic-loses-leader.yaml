name: probe-topic-loses-leader
description: The only replica of a probe's topic is killed, although the scenario's topics have enough copies.
timeouts: fast
kafka: "4.4"
duration: 3s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  config:
    delete.topic.enable: false
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ] ]
faults:
  - { stop: b2, at: 1.1s, for: 200ms }
admin:
  - { at: 100ms, probe: settings }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
