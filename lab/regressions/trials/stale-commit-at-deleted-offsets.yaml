name: stale-commit-at-deleted-offsets
description: After an unclean election, the former leader commits and serves records at offsets that the new one has written and deleted.
timeouts: fast
kafka: "4.0"
duration: 7.5s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 4
topics:
  - name: orders
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: true
    replicas: [ [ 2, 3, 4 ] ]
producers:
  - config:
      acks: all
    sends:
      - { at: 570ms, to: orders-0 }
      - { at: 1790ms, to: orders-0 }
      - { at: 3190ms, to: orders-0 }
      - { at: 3290ms, to: orders-0 }
      - { at: 3390ms, to: orders-0 }
consumers:
  - {}
faults:
  - { pause: b4, at: 800ms, for: 1.6s }
  - { partition: "b2, b3", at: 2.3s, for: 4.1s, peers: "ctl1, b1, b2, b3, b4" }
admin:
  - { at: 6470ms, delete-records: orders-0 }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
