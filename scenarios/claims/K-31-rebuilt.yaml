# npx trial run scenarios/claims/K-31-rebuilt.yaml --seed 1
#
# The followers of one partition are rebuilt: it is reduced to b1, and grown again. b2 and b3 have deleted their logs, and
# are eligible as leaders still, because one replica is fewer than min.insync.replicas. b1, which has the data, is
# restarted in good order before they have caught up, and b2 is elected with nothing. No fault is needed; the slow link
# stands for hours of copying.
name: k-31-rebuilt
description: "K-31: the followers of a partition are rebuilt, and one of them is elected without a record, cleanly."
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
