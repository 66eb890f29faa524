# npx --no -- trial run scenarios/claims/C-1h.yaml --seed 1
#
# Leader b1 cannot respond to b3, so only b2 replicates a record and it stays uncommitted. b3, the
# controller, makes itself the leader but cannot notify b1. b2 truncates the record. b3 shuts down
# gracefully, and b1 is elected again. The next controller sends b1 only this last change. (The old
# controller would have retried its first request, making b1 a follower.) So b1 still counts b2's
# copy, acknowledges the record, and dies in the second before b2 fetches again. b2 becomes the
# leader without the record.
name: c-1h
description: >-
  A leader is deposed and reelected unawares, and commits a record that only it has (C-1h).
timeouts: fast
phase: 0
duration: 8s
cluster:
  zookeeper: 1
  brokers: 3
topics:
  - name: orders
    replicationFactor: 3
    replicas: [ [ 1, 2, 3 ] ]
    config:
      min.insync.replicas: 2
producers:
  - sends:
      - { at: 1s, to: orders-0 }
      - { at: 2020ms, to: orders-0 }
admin:
  - { at: 2050ms, reassign: orders-0, to: [ 3, 1, 2 ] }
  - { at: 2150ms, elect: preferred }
faults:
  - { partition: b1, at: 2s, for: 2s, peers: b3, direction: out }
  - { pause: b2, at: 3300ms, for: 700ms }
  - { stop: b3, at: 3400ms, for: 2s }
  - { kill: b1, at: 3900ms, for: 2s }
expect:
  outside:
    - C-1h
