# npx --no -- trial run removed-disk-eligible --seed 1
#
# While b2 is down, b3 is shut down gracefully and one of its two disks is removed from log.dirs. b3
# recreates orders-1 with an empty log on the other disk but stays in the ELR. b1, which has the
# data, is restarted before b3 catches up, and b3 is elected. The slow link stands in for hours of
# replication.
name: removed-disk-eligible
description: >-
  A broker wins a clean election with an empty log after one of its disks is removed (K-31).
kafka: 4.4
timeouts: fast
duration: 20s
cluster:
  controllers: 3
  brokers: 3
  config:
    log.dirs: data1,data2
topics:
  - name: orders
    replicas: [ [ 1, 2, 3 ], [ 1, 2, 3 ] ]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 4s, reconfigure: b3, set: { log.dirs: data1 } }
faults:
  - { stop: b2, at: 3s, for: 12s }
  - { stop: b3, at: 5s, for: 2s }
  - { latency: b3, peers: b1, by: 2s, at: 6900ms, for: 3s }
  - { stop: b1, at: 8500ms, for: 3s }
expect:
  outside: [K-31]
