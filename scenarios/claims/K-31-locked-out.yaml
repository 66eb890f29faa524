# npx --no -- trial run broker-locked-out --seed 1
#
# b2 is stopped and b3 dies, which puts b3 in the ELR. An operator lowers min.insync.replicas, and
# both brokers return. Later the topic is deleted and b3 crashes. It can no longer register, and
# every attempt makes the active controller resign.
name: broker-locked-out
description: >-
  A crashed broker can never register again. Earlier, min.insync.replicas was changed during an
  outage and the topic was then deleted (K-31).
kafka: 4.4
timeouts: fast
duration: 30s
converge: 30s
cluster:
  controllers: 3
  brokers: 3
topics:
  - name: orders
    replicas: [ [ 1, 2, 3 ] ]
    config:
      min.insync.replicas: 2
  - name: payments
    replicas: [ [ 1, 2, 3 ] ]
    config:
      min.insync.replicas: 2
producers:
  - topics: [ payments ]
    rate: 20
consumers:
  - count: 1
    topics: [ payments ]
admin:
  - { at: 6s, configure: orders, set: { min.insync.replicas: 1 } }
  - { at: 16s, delete-topic: orders }
faults:
  - { stop: b2, at: 2s, for: 6s }
  - { kill: b3, at: 3s, for: 5s }
  - { kill: b3, at: 18s, for: 1s }
expect:
  outside: [K-31]
