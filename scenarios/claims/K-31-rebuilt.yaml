# npx --no -- trial run former-replica-eligible --seed 1
#
# An operator rebuilds a partition's followers by reducing it to b1 and expanding it again. b2 and
# b3 delete their logs but stay in the ELR, because one replica is below min.insync.replicas. b1,
# which has the data, is restarted gracefully before they catch up, and b2 is elected with an empty
# log. No fault is needed: the slow link stands in for hours of replication.
name: former-replica-eligible
description: >-
  An empty follower wins a clean election while a partition's followers are being rebuilt (K-31).
kafka: 4.4
timeouts: fast
duration: 12s
cluster:
  controllers: 3
  brokers: 3
topics:
  - name: orders
    replicas: [ [ 2, 3, 1 ], [ 1, 2, 3 ] ]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 3s, reassign: orders-1, to: [ 1 ] }
  - { at: 6s, reassign: orders-1, to: [ 1, 2, 3 ] }
faults:
  - { latency: b1, peers: "b2, b3", by: 2s, at: 5900ms, for: 3s }
  - { stop: b1, at: 6500ms, for: 3s }
expect:
  outside: [K-31]
